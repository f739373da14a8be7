---
- name: Wait until the command has ended
  ansible.builtin.include_tasks: await_command.yml

- name: Delete the token and the output
  ansible.builtin.file:
    path: "{{ regent_work }}"
    state: absent

- name: Remove the service {{ regent_unit }}
  ansible.builtin.systemd:
    name: regent-ansible-{{ regent_unit }}
    state: stopped

- name: Remember that this machine is set up
  ansible.builtin.set_fact:
    regent_is_configured: true
    regent_is_joining: false
