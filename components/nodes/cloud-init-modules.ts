/** Tells which of cloud-init's modules a cloud-config asks for: https://docs.cloud-init.io/en/latest/reference/modules.html */

/** The keys of each module that has keys other than its own name. */
const KEYS_BY_MODULE: Readonly<Record<string, RegExp>> = {
  apt_configure: /^apt(_(?!pipelining|update|upgrade|reboot).*)?$/,
  byobu: /^byobu_by_default$/,
  disk_setup: /^(fs_setup|device_aliases)$/,
  grub_dpkg: /^grub$/,
  locale: /^locale_configfile$/,
  mounts: /^(swap|mount_default_fields)$/,
  package_update_upgrade_install: /^(packages|(package|apt)_(update|upgrade|reboot_if_required))$/,
  resizefs: /^resize_rootfs$/,
  resolv_conf: /^manage_resolv_conf$/,
  seed_random: /^random_seed$/,
  set_hostname: /^(prefer_fqdn_over_hostname|create_hostname_file)$/,
  ubuntu_drivers: /^drivers$/,
  ubuntu_pro: /^ubuntu_advantage$/,
  update_etc_hosts: /^manage_etc_hosts$/,
  users_groups: /^(user|users|groups)$/,
  write_files_deferred: /^write_files$/,
};

/** Returns the names of the modules that read the keys of a cloud-config. A name that is no module does no harm. */
export function modulesOf(config: Readonly<Record<string, unknown>>): string[] {
  const keys = Object.keys(config)
    .map(key => key.replaceAll("-", "_"))
    .filter(key => /^\w+$/.test(key));
  // This module also reads its key in each entry of `users`.
  if (/"ssh[_-]import[_-]id":/.test(JSON.stringify(config.users ?? []))) keys.push("ssh_import_id");

  const others = Object.entries(KEYS_BY_MODULE).filter(([, pattern]) => keys.some(key => pattern.test(key)));
  return [...new Set([...keys, ...others.map(([module]) => module)])];
}
