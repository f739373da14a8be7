---
# Waits until the command has printed regent_text, or until it has ended. The output stays out of
# Ansible's log, because it contains the join tokens.
- name: Wait for the service {{ regent_unit }}
  ansible.builtin.shell: |
    systemctl show --property=SubState --value regent-ansible-{{ regent_unit }}
    cat {{ regent_work }}/{{ regent_unit }}.log
  register: regent_waited
  until: >-
    regent_waited.stdout_lines[0] != 'running'
    or (regent_text is defined and regent_text in regent_waited.stdout)
  retries: "{{ regent_retries }}"
  delay: 2
  changed_when: false
  no_log: true

- name: Keep the output of the service {{ regent_unit }}
  ansible.builtin.set_fact:
    regent_output: "{{ regent_waited.stdout }}"
  no_log: true

- name: Report a failure of the service {{ regent_unit }}
  ansible.builtin.fail:
    msg: "{{ regent_output | regex_replace('(data|witness)-[A-Za-z0-9_-]{20,}', 'TOKEN') }}"
  when: regent_waited.stdout_lines[0] not in ['running', 'exited']
