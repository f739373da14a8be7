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
        regent_arguments: "{{ ['invite'] + ([] if regent_new in groups.regent_data else ['--witness']) }}"
      when: inventory_hostname == regent_inviter

    - name: Wait for the join token
      ansible.builtin.include_tasks: await_command.yml
      vars:
        regent_text: Waiting for the machine
      when: inventory_hostname == regent_inviter

    - name: Join the cluster
      ansible.builtin.include_tasks: join.yml
      when: inventory_hostname == regent_new and not regent_is_configured

    - name: Wait until the new node has introduced itself
      ansible.builtin.include_tasks: await_command.yml
      vars:
        regent_text: waiting
      when: inventory_hostname == regent_new

    - name: Wait until the shared configuration lists the new node
      ansible.builtin.include_tasks: await_command.yml
      vars:
        regent_text: Copy this file to
      when: inventory_hostname == regent_inviter

    - name: Read the shared configuration
      ansible.builtin.slurp:
        src: /etc/regent/cluster.conf
      register: regent_shared
      when: inventory_hostname == regent_inviter

    - name: Copy it to the other nodes
      ansible.builtin.copy:
        content: "{{ hostvars[regent_inviter].regent_shared.content | b64decode }}"
        dest: /etc/regent/cluster.conf
        mode: "0644"
        backup: true
      when: inventory_hostname in regent_members[1:]

    - name: Finish both commands
      ansible.builtin.include_tasks: finish_command.yml
      when: inventory_hostname in [regent_inviter, regent_new]
