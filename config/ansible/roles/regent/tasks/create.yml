---
- name: Create a cluster of two data nodes and a witness
  vars:
    regent_unit: found
    regent_inviter: "{{ groups.regent_data[0] }}"
    regent_joiners: ["{{ groups.regent_data[1] }}", "{{ groups.regent_witness[0] }}"]
    regent_is_pending: "{{ regent_is_founding or not regent_is_configured }}"
  block:
    - name: Start the setup on the first data node
      ansible.builtin.include_tasks: start_command.yml
      vars:
        regent_arguments: "{{ ['setup', '--database', regent_database, '--vip', regent_vip] + regent_own_options }}"
      when: inventory_hostname == regent_inviter and regent_is_pending

    - name: Wait for the join tokens
      ansible.builtin.include_tasks: await_command.yml
      vars:
        regent_text: Waiting for both machines
      when: inventory_hostname == regent_inviter and regent_is_pending

    - name: Join the first data node
      ansible.builtin.include_tasks: join.yml
      when: inventory_hostname in regent_joiners and not regent_is_configured

    - name: Finish the setup on the joining machines
      ansible.builtin.include_tasks: finish_command.yml
      when: inventory_hostname in regent_joiners and regent_is_pending

    - name: Finish the setup on the first data node
      ansible.builtin.include_tasks: finish_command.yml
      when: inventory_hostname == regent_inviter and regent_is_pending
