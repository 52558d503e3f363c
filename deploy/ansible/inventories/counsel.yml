# Counsel's machines with a committee of 4 of 6. provider.yml explains the keys.
all:
  vars:
    bailiwick_organisation: counsel
    bailiwick_committee: legal-review
    bailiwick_quorum: 4
    bailiwick_domain: example.org
    ansible_host: "{{ inventory_hostname }}.example.org"
    bailiwick_package: bailiwick_amd64.deb
    bailiwick_register: register.toml
    bailiwick_drill: FR
    bailiwick_settings: |
      [budget]
      records_per_request = 10000
      records_per_day = 10000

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
    legal-1: {bailiwick_invite: [dora]}
    legal-2: {bailiwick_invite: [emil]}
    legal-3: {bailiwick_invite: [fay]}
    legal-4: {bailiwick_invite: [finn]}
    legal-5: {bailiwick_invite: [karim]}
    legal-6: {bailiwick_invite: [lea]}

# Counsel has none of these machines.
vault:
edge:
desk:
routine:
people:
