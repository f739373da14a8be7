---
- name: Find the primary
  hosts: regent_data:regent_witness
  become: "{{ ansible_user | default('') != 'root' }}"
  any_errors_fatal: true
  tasks:
    - name: Wait until the cluster is redundant
      ansible.builtin.import_role:
        name: regent
        tasks_from: await_redundancy

    - name: Group the machines by their role
      ansible.builtin.group_by:
        key: "regent_{{ 'primary' if regent_is_primary else 'other' }}"
      changed_when: false

- name: Update one machine at a time, the primary last
  hosts: regent_witness:regent_other:regent_primary
  become: "{{ ansible_user | default('') != 'root' }}"
  serial: 1
  any_errors_fatal: true
  tasks:
    - name: Update and reboot the machine
      ansible.builtin.import_role:
        name: regent
        tasks_from: update
