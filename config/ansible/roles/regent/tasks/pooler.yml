---
- name: Install PgBouncer
  ansible.builtin.package:
    name: pgbouncer

- name: Disable the distribution's PgBouncer service, which occupies port 6432
  ansible.builtin.service:
    name: pgbouncer
    state: stopped
    enabled: false

- name: Give the pooler its address
  ansible.builtin.command:
    argv: >-
      {{ ['regent', 'pooler', 'enable', '--address', regent_pooler_address, '--port', regent_pooler.port | default(6432) | string]
         + (['--accept-outdated'] if regent_pooler_accept_outdated | bool else []) }}
  vars:
    regent_pooler: "{{ (regent_status_command.stdout | from_json).pooler | default({}, true) }}"
  changed_when: true
  when:
    - inventory_hostname == groups.regent_data[0]
    - regent_pooler.address | default('') != regent_pooler_address
