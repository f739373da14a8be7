---
- name: Add {{ regent_new }}
  vars:
    regent_unit: "{{ 'join' if inventory_hostname == regent_new else 'invite-' ~ regent_new }}"
    regent_members: >-
      {{ (groups.regent_data + groups.regent_witness) | reject('==', regent_new) | map('extract', hostvars)
         | selectattr('regent_is_configured') | map(attribute='inventory_hostname') | list }}
    regent_inviter: "{{ regent_members[0] }}"
  block:
    - name: Invite {{ regent_new }}
      ansible.builtin.include_tasks: start_command.yml
      vars:
        regent_arguments: >-
          {{ ['invite'] + (['--yes', '--replace', regent_replace]
             if regent_replace | default('') == hostvars[regent_new].regent_node_name | default(regent_new.split('.')[0])
             else [] if regent_new in groups.regent_data else ['--witness']) }}
      when: inventory_hostname == regent_inviter

    - name: Wait for the join token
      ansible.builtin.include_tasks: await_command.yml
      vars:
        regent_text: Waiting for the machine
      when: inventory_hostname == regent_inviter

    - name: Join the cluster
      ansible.builtin.include_tasks: join.yml
      when: inventory_hostname == regent_new and not regent_is_configured

    - name: Finish both commands
      ansible.builtin.include_tasks: finish_command.yml
      when: inventory_hostname in [regent_inviter, regent_new]
