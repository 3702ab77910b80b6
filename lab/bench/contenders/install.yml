# Installs Docker Engine on hosts that are still booting.
- name: Install the Docker engine
  hosts: managers:workers
  gather_facts: false
  tasks:
    - name: Wait for SSH
      ansible.builtin.wait_for_connection:
        sleep: 1
    - name: Run the installation script
      ansible.builtin.script: install.sh
      environment:
        DOCKER_MIRROR: "{{ docker_mirror }}"
