---
- name: Check the inventory
  ansible.builtin.assert:
    that:
      - (regent_repository | length > 0) != (regent_package | length > 0)
      - regent_repository | length == 0 or regent_repository_key | length > 0
      - regent_database | length > 0
      - groups.regent_data | default([]) | length >= 2
      - groups.regent_witness | default([]) | length >= 1
      - (groups.regent_data + groups.regent_witness) | sort == ansible_play_hosts_all | sort
    fail_msg: >-
      Set regent_database, and either regent_repository with regent_repository_key, or regent_package.
      The group regent_data needs at least two machines and
      regent_witness at least one other. Run the play on all of them, without --limit.
    quiet: true

- name: Install the packages
  ansible.builtin.import_tasks: install.yml

- name: Look for this node's configuration
  ansible.builtin.stat:
    path: /etc/regent/node.conf
  register: regent_configuration

- name: Look for the commands of an interrupted play
  ansible.builtin.command: systemctl list-units --all --plain --no-legend regent-ansible-*
  register: regent_units
  changed_when: false

- name: Remember the state of this machine
  ansible.builtin.set_fact:
    regent_is_configured: "{{ regent_configuration.stat.exists }}"
    regent_is_founding: "{{ 'regent-ansible-found.' in regent_units.stdout }}"
    regent_is_joining: "{{ 'regent-ansible-join.' in regent_units.stdout }}"

- name: Create the cluster
  ansible.builtin.include_tasks: create.yml
  vars:
    regent_machines: "{{ ansible_play_hosts_all | map('extract', hostvars) }}"
  when: >-
    not (regent_machines | selectattr('regent_is_configured') | list)
    or (regent_machines | selectattr('regent_is_founding') | list | length > 0)

- name: Add the machines that are not yet members
  ansible.builtin.include_tasks: add_node.yml
  loop: "{{ groups.regent_data + groups.regent_witness }}"
  loop_control:
    loop_var: regent_new
  when: hostvars[regent_new].regent_is_joining or not hostvars[regent_new].regent_is_configured

- name: Wait until the cluster is redundant
  ansible.builtin.import_tasks: await_redundancy.yml

- name: Give the node its zone
  ansible.builtin.command:
    argv: [regent, set-node, --node, "{{ regent_node_name }}", --zone, "{{ regent_zone }}"]
  delegate_to: "{{ groups.regent_data[0] }}"
  register: regent_zone_command
  changed_when: regent_zone_command.rc == 0
  failed_when: regent_zone_command.rc != 0 and 'already has these settings' not in regent_zone_command.stderr
  throttle: 1
  when: regent_zone | string | length > 0

- name: Enable the pooler with its address
  ansible.builtin.include_tasks: pooler.yml
  when: regent_pooler_address | length > 0 and regent_is_data_node
