---
- name: Wait until regent status reports "redundant"
  ansible.builtin.command: regent status --json
  register: regent_status_command
  until: regent_status_command.rc == 0 and (regent_status_command.stdout | from_json).redundant
  retries: "{{ regent_retries }}"
  delay: 2
  changed_when: false
