# The provider's machines in docs/install.md. A machine's name here is its name in the roster, and its group is its role.
all:
  vars:
    bailiwick_organisation: provider
    bailiwick_committee: workflow
    bailiwick_domain: example.org
    ansible_host: "{{ inventory_hostname }}.example.org"
    # Relative paths start at this file's folder.
    bailiwick_package: bailiwick_amd64.deb

    # Decide before the first record. docs/install.md explains each choice, and none can be made up for later.
    # - Searches: the policy needs [search], and the recipient `answers` below needs the card option --searches.
    # - Retention: with a policy that has no [retention], such as minimal.toml, records are lost after 30 days.
    # - Numbers in use: without phone_counts_from = "end" there, a number expires although the account still has it.
    # - Residence: with several jurisdictions, your backend must send one with every record.
    # - Concealed addresses: [edge] below turns them on, as recommended. Your backend should then give each address an id.
    bailiwick_policies: [FR.toml]

    # A file with access_key_id and secret_access_key. It may be encrypted with ansible-vault.
    bailiwick_bucket_credentials: bucket.credentials
    bailiwick_settings: |
      [backup.eu]
      key = "backup.writer"
      bucket = { endpoint = "https://s3.example.org", name = "bailiwick-eu", credentials = "bucket.credentials" }

      [edge]
      conceal_addresses = true

      [metrics]
      listen = "0.0.0.0"

      [console]
      listen = "0.0.0.0:443"
      tls = { certificate = "console.pem", key = "console.key" }

      [public]
      listen = "0.0.0.0:7431"
      url = "https://logs.example.org"

administrator:
  hosts:
    provider:

vault:
  vars:
    bailiwick_region: eu
  hosts:
    vault-[1:3]:

approver:
  hosts:
    workflow-[1:4]:

edge:
  hosts:
    edge-[1:2]:

desk:
  hosts:
    desk-1:
      bailiwick_console: https://desk.example.org

# The operator that does the routine work. The playbooks also run their operator's commands on it.
routine:
  hosts:
    ops-1:

# You log in to these machines as their users, and so could read their keys. Leave out everybody who sends you a card instead.
people:
  vars:
    ansible_user: "{{ inventory_hostname }}"
  hosts:
    anna: {bailiwick_role: reviewer, bailiwick_card_options: [--for, workflow-1]}
    ben: {bailiwick_role: reviewer, bailiwick_card_options: [--for, workflow-2]}
    chloe: {bailiwick_role: reviewer, bailiwick_card_options: [--for, workflow-3]}
    dan: {bailiwick_role: reviewer, bailiwick_card_options: [--for, workflow-4]}
    olga: {bailiwick_role: operator}
    omar: {bailiwick_role: operator}
    mila: {bailiwick_role: clerk}
    answers: {bailiwick_role: recipient}
    backend-1: {bailiwick_role: backend}
