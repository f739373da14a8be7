---
- name: Start to join {{ regent_inviter }}
  ansible.builtin.include_tasks: start_command.yml
  vars:
    regent_invitation: "{{ hostvars[regent_inviter].regent_output }}"
    regent_kind: "{{ 'data' if regent_is_data_node else 'witness' }}"
    regent_token: "{{ regent_invitation | regex_search(regent_kind ~ '-[A-Za-z0-9_-]{20,}') }}"
    regent_arguments: >-
      {{ ['setup', '--token-file', regent_work ~ '/token', '--join']
         + (regent_invitation | regex_findall('--join ([0-9A-Za-z.:-]+)'))[:1]
         + regent_own_options }}
