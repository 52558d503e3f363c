# Counsel's machines in docs/install.md. provider.yml explains the keys.
all:
  vars:
    bailiwick_organisation: counsel
    bailiwick_committee: legal-review
    bailiwick_domain: example.org
    ansible_host: "{{ inventory_hostname }}.example.org"
    bailiwick_package: bailiwick_amd64.deb
    bailiwick_settings: |
      [metrics]
      listen = "0.0.0.0"

      [console]
      listen = "0.0.0.0:443"
      tls = { certificate = "console.pem", key = "console.key" }

administrator:
  hosts:
    counsel:

approver:
  vars:
    bailiwick_console: https://{{ inventory_hostname }}.counsel.example
  hosts:
    legal-[1:4]:

# Counsel has none of these machines.
vault:
edge:
desk:
routine:

people:
  vars:
    ansible_user: "{{ inventory_hostname }}"
  hosts:
    dora: {bailiwick_role: reviewer, bailiwick_card_options: [--for, legal-1]}
    emil: {bailiwick_role: reviewer, bailiwick_card_options: [--for, legal-2]}
    fay: {bailiwick_role: reviewer, bailiwick_card_options: [--for, legal-3]}
    finn: {bailiwick_role: reviewer, bailiwick_card_options: [--for, legal-4]}
