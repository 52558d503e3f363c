# What the playbooks derive from an inventory. README.md lists the variables that you set.

# The folder on your own machine through which the public files travel.
exchange: "{{ inventory_dir }}/{{ bailiwick_organisation }}-exchange"
administrator: "{{ groups.administrator | first }}"
organisation_folder: /var/lib/bailiwick-org
# For each region with backups, the name of its key's files without their ending.
backup_keys: >-
  {{ dict(bailiwick_settings | default('') | regex_findall('(?ms)^.backup[.]([^]]+)].*?^key *= *"([^"]+)[.]writer"')) }}

login_address: "{{ ansible_host | default(inventory_hostname) }}:{{ ansible_port | default(22) }}"
is_person: "{{ 'people' in group_names }}"
member_role: >-
  {{ bailiwick_role if is_person else 'operator' if 'routine' in group_names
     else group_names | intersect(['vault', 'approver', 'edge', 'desk']) | first }}
member_folder: "{{ '~/.config/bailiwick' if is_person else '/etc/bailiwick' }}"
card_options: >-
  {{ (['--region', bailiwick_region] if member_role == 'vault' else [])
     + (['--address', bailiwick_address | default(ansible_host)] if member_role in ['vault', 'edge', 'desk'] else [])
     + bailiwick_card_options | default([]) }}

service_config: /etc/bailiwick/{{ member_role }}{{ '-' ~ bailiwick_committee if member_role == 'approver' else '' }}.toml
service_unit: bailiwick-{{ member_role }}{{ '@' ~ bailiwick_committee if member_role == 'approver' else '' }}.service
service_ports: {vault: 7421, approver: 7431, edge: 7401, desk: 7421}
ready_url: http://{{ bailiwick_health | default('127.0.0.1:' ~ service_ports[member_role]) }}/readyz
operator_command: bailiwick --profile /etc/bailiwick/operator.toml

# For restore.yml.
is_provider: "{{ groups.vault | default([]) | length > 0 }}"
vault_regions: "{{ groups.vault | default([]) | map('extract', hostvars, 'bailiwick_region') | unique | list }}"
restore_name: restore-{{ restore }}
vault_work: /var/lib/bailiwick/{{ restore_name }}
# This file has the state that the administrator has confirmed, and the variables of that run, which later runs inherit.
confirmation_file: "{{ organisation_folder }}/{{ restore_name }}/confirmed.json"
confirmed: "{{ hostvars[administrator].confirmation.stdout | default('{}') | from_json }}"
accepts_faults: "{{ accept_faults | default(confirmed.accept_faults) | default(false) | bool }}"
verify_options: "{{ backup_options | default(confirmed.backup_options) | default('') }}"
has_checkpoints: "{{ (exchange ~ '/in/' ~ restore_name ~ '.checkpoints') is file }}"
loss_file: "{{ exchange }}/{{ 'out' if is_provider else 'in' }}/{{ restore_name }}.loss"

ansible_pipelining: true
