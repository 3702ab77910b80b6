# Creates the benchmark's swarm using only ansible-core. Swarm roles on Ansible Galaxy run the same steps, with more checks.
- name: Initialise the swarm
  hosts: first
  gather_facts: false
  tasks:
    - name: Check whether the swarm exists
      ansible.builtin.command: docker info --format "{{ '{{.Swarm.LocalNodeState}}' }}"
      register: state
      changed_when: false
    - name: Run docker swarm init
      ansible.builtin.command: docker swarm init --advertise-addr {{ private }}
      when: state.stdout != "active"
      changed_when: true
    - name: Read the workers' token
      ansible.builtin.command: docker swarm join-token --quiet worker
      register: worker_token
      changed_when: false
      no_log: true
    - name: Read the managers' token
      ansible.builtin.command: docker swarm join-token --quiet manager
      register: manager_token
      changed_when: false
      no_log: true

- name: Join the other nodes to the swarm
  hosts: managers:workers:!first
  gather_facts: false
  vars:
    first: "{{ hostvars[groups['first'][0]] }}"
    token: "{{ (first.manager_token if 'managers' in group_names else first.worker_token).stdout }}"
  tasks:
    - name: Check whether the node is already in the swarm
      ansible.builtin.command: docker info --format "{{ '{{.Swarm.LocalNodeState}}' }}"
      register: state
      changed_when: false
    - name: Join
      ansible.builtin.command: docker swarm join --token {{ token }} --advertise-addr {{ private }} {{ first.private }}:2377
      when: state.stdout != "active"
      changed_when: true
      no_log: true

- name: Label the workers
  hosts: first
  gather_facts: false
  tasks:
    - name: Wait for all nodes
      ansible.builtin.shell: docker node ls --format "{{ '{{.Status}}' }}" | grep -c Ready
      register: ready
      until: ready.stdout | int == (groups['managers'] + groups['workers']) | length
      retries: 100
      delay: 0.2
      changed_when: false
    - name: Add the label to each worker
      ansible.builtin.command: docker node update --label-add tier=web {{ item }}
      loop: "{{ groups['workers'] }}"
      changed_when: true
