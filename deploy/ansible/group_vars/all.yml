# What the playbooks derive from an inventory. README.md lists the variables that you set.

# The folder on your own machine through which the public files travel.
exchange: "{{ inventory_dir }}/{{ bailiwick_organisation }}-exchange"
administrator: "{{ groups.administrator | first }}"
is_provider: "{{ groups.vault | default([]) | length > 0 }}"
organisation_folder: /var/lib/bailiwick-org
# This file in that folder has the time of the roster's last change that the other organisation may lack.
roster_change: applied/roster-change
# For each region with backups, the name of its key's files without their ending.
backup_keys: >-
  {{ dict(bailiwick_settings | default('') | regex_findall('(?ms)^.backup[.]([^]]+)].*?^key *= *"([^"]+)[.]writer"')) }}
# For each region with a bucket, the name under which machines have its credentials.
credential_files: >-
  {{ dict(bailiwick_settings | default('')
          | regex_findall('(?ms)^.backup[.]([^].]+)](?:(?!^.backup[.][^].]+]).)*?credentials *= *"([^"/]+)"')) }}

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

# A desk's machine also has the recipient of answers and the drill's two members. Each has its own keys and card.
runs_drill: "{{ bailiwick_drill is defined and inventory_hostname in (groups.desk | default([]))[:1] }}"
own_member: {name: "{{ inventory_hostname }}", role: "{{ member_role }}", options: "{{ card_options }}", folder: "{{ member_folder }}"}
answers_member:
  name: "{{ bailiwick_answers | default('') }}"
  role: recipient
  options: "{{ bailiwick_answers_options | default([]) }}"
  user: bailiwick-answers
  home: /var/lib/bailiwick-answers
  folder: /var/lib/bailiwick-answers
drill_home: /var/lib/bailiwick-drill
drill_members:
  - {name: drill-backend, role: backend, options: [--store-only], user: bailiwick, home: "{{ drill_home }}", folder: "{{ drill_home }}/backend"}
  - {name: drill-recipient, role: recipient, options: [--authority, drill], user: bailiwick, home: "{{ drill_home }}", folder: "{{ drill_home }}/recipient"}
members: "{{ [own_member] + ([answers_member] if bailiwick_answers is defined else []) + (drill_members if runs_drill else []) }}"
as_member: "{{ 'setpriv --clear-groups --reuid ' ~ item.user ~ ' --regid ' ~ item.user if item.user is defined else '' }}"

# Counsel takes only two keys from the provider's file, so the file cannot add another authority to its register.
drill_file: "{{ exchange }}/{{ 'out' if is_provider else 'in' }}/drill.public"
drill_keys: >-
  {{ lookup('ansible.builtin.file', drill_file) | regex_findall('[0-9a-f]{64}') if bailiwick_drill is defined and drill_file is file else [] }}

# YAML reads Norway's code as false.
region_options: >-
  {% for code, regions in (bailiwick_regions | default({})).items() %}{% for region in [regions] | flatten %}
  --region {{ 'NO' if code is false else code }}={{ region }}{% endfor %}{% endfor %}

accept_options: "{{ ['--accept'] | product(bailiwick_accept | default([])) | flatten }}"

has_desk_backup: "{{ bailiwick_desk_backup | default(false) | bool }}"
desk_backup_folder: /mnt/backups/bailiwick-desk
answers_profile: /var/lib/bailiwick-answers/profile.toml
console_config: /etc/bailiwick-console/console.toml
service_config: /etc/bailiwick/{{ member_role }}{{ '-' ~ bailiwick_committee if member_role == 'approver' else '' }}.toml
service_unit: bailiwick-{{ member_role }}{{ '@' ~ bailiwick_committee if member_role == 'approver' else '' }}.service
units: >-
  {{ [service_unit] + (['bailiwick-key-rotate.timer'] if member_role == 'operator' else [])
     + (['bailiwick-answers.service'] if bailiwick_answers is defined else [])
     + (['bailiwick-console.service'] if bailiwick_console is defined else [])
     + (['bailiwick-mail.service', 'bailiwick-mail-fetch.timer'] if bailiwick_mail is defined else []) }}
# This command prints the digests of the settings that the units read only when they start. The file has those of their last start.
print_settings: >-
  { echo {{ hostvars[administrator].settings_digest }};
  sha256sum {{ service_config }} {{ console_config }} {{ answers_profile }} /etc/bailiwick/*.writer /etc/bailiwick-mail/mail.env 2>/dev/null || true; }
settings_in_force: /etc/bailiwick/settings.in-force
service_ports: {vault: 7421, approver: 7431, edge: 7401, desk: 7421}
metrics_host: "{{ bailiwick_address | default(ansible_host) | default(inventory_hostname) }}"
ready_url: http://{{ bailiwick_health | default('127.0.0.1:' ~ service_ports[member_role]) }}/readyz
operator_command: bailiwick --profile /etc/bailiwick/operator.toml

# An approver's `bailiwick_wrapping`, as a line of its configuration and as options of `key wrap`.
approver_data: /var/lib/bailiwick/data
as_service: setpriv --init-groups --reuid bailiwick --regid bailiwick
has_wrapping: "{{ member_role == 'approver' and bailiwick_wrapping is defined }}"
wrapping_kind: "{{ bailiwick_wrapping | first }}"
wrapping_value: "{{ bailiwick_wrapping[wrapping_kind] }}"
wrapping_line: >-
  wrapping = { {{ wrapping_kind }} = {% if wrapping_value is mapping %}{
  {% for key, value in wrapping_value | dictsort %}{{ key }} = {{ value | string | to_json }}{{ '' if loop.last else ',' }} {% endfor %}}{%
  else %}{{ wrapping_value | to_json }}{% endif %} }
wrapping_options: >-
  {% if wrapping_kind == 'pkcs11' %}--pkcs11-module {{ wrapping_value.module | quote }} --token {{ wrapping_value.token | quote }}
  --token-key {{ wrapping_value.key | quote }} --pin-file {{ wrapping_value['pin-file'] | quote }}{%
  else %}--{{ wrapping_kind }} {{ wrapping_value | quote }}{% endif %}

# For restore.yml.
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
