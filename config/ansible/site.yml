---
- name: Install Regent, create the cluster and add new nodes
  hosts: regent_data:regent_witness
  become: "{{ ansible_user | default('') != 'root' }}"
  any_errors_fatal: true
  roles:
    - regent
