---
- name: Check that this machine can go offline
  ansible.builtin.import_tasks: await_redundancy.yml

- name: Switch over
  ansible.builtin.command: regent switchover --yes
  changed_when: true
  when: regent_is_primary

- name: Wait until the former primary is a standby
  ansible.builtin.import_tasks: await_redundancy.yml

- name: Update the packages on Debian and Ubuntu
  ansible.builtin.apt:
    update_cache: true
    upgrade: safe
  when: ansible_facts.os_family == 'Debian'

- name: Update the packages on the Red Hat family
  ansible.builtin.dnf:
    name: "*"
    state: latest
    update_only: true
  when: ansible_facts.os_family == 'RedHat'

- name: Reboot
  ansible.builtin.reboot:
    # The kernel's boot ID would not change when a system container restarts.
    boot_time_command: systemctl show --property=UserspaceTimestamp
  when: regent_reboot

- name: Wait until this machine is back in the cluster
  ansible.builtin.import_tasks: await_redundancy.yml
