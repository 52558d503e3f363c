# The provider's machines with a committee of 4 of 6. A machine's name here is its name in the roster, and its group is its role.
all:
  vars:
    bailiwick_organisation: provider
    bailiwick_committee: workflow
    # How many of the approvers below must agree. Choose their number before the first record.
    bailiwick_quorum: 4
    # Both organisations give the same trust domain, which never changes.
    bailiwick_domain: example.org
    ansible_host: "{{ inventory_hostname }}.example.org"
    # Relative paths start at this file's folder.
    bailiwick_package: bailiwick_amd64.deb

    # The first policy is the default jurisdiction, so put your own country first.
    bailiwick_policies: [FR.toml]
    # For each jurisdiction, the regions whose vaults may store its records.
    bailiwick_regions: {FR: [eu]}
    bailiwick_register: register.toml
    # The jurisdiction in which the drill checks the installation.
    bailiwick_drill: FR
    # One clerk types an order in, and another calls the authority back.
    bailiwick_clerks: [mila, noah]

    bailiwick_bucket_credentials: bucket.credentials
    # These values replace those of a new settings.toml.
    bailiwick_settings: |
      # The most records that each of your approvers releases. Counsel has a budget of its own.
      [budget]
      records_per_request = 10000
      records_per_day = 10000

      [backup.eu]
      key = "backup.writer"
      large_group_gib = 10
      bucket = { endpoint = "https://s3.example.org", name = "bailiwick-eu", credentials = "bucket.credentials" }

      [edge]
      # The default jurisdiction keeps the records of countries without a policy. The next line would turn them away.
      # unserved = "refuse"
      # territories = { RE = "FR", GP = "FR" }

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
      # This machine decrypts these regions' backups every week, so it must be allowed to hold their sealed records.
      bailiwick_rehearsal: eu

vault:
  vars:
    bailiwick_region: eu
  hosts:
    vault-[1:3]:

approver:
  vars:
    bailiwick_console: https://{{ inventory_hostname }}.example.org
  hosts:
    workflow-1: {bailiwick_invite: [anna]}
    workflow-2: {bailiwick_invite: [ben]}
    workflow-3: {bailiwick_invite: [chloe]}
    workflow-4: {bailiwick_invite: [dan]}
    workflow-5: {bailiwick_invite: [iris]}
    workflow-6: {bailiwick_invite: [jules]}

edge:
  hosts:
    edge-1:

desk:
  hosts:
    desk-1:
      bailiwick_console: https://desk.example.org
      # The clerks, and the members of the rights panel.
      bailiwick_invite: [mila, noah, gina, hugo]
      # The name of the recipient that opens answers for the clerks.
      bailiwick_answers: answers
      bailiwick_letterhead: [Example Messenger SAS, "1 rue de l'Exemple, 75001 Paris"]
      bailiwick_signatory: [Sam Example, Legal department]
      bailiwick_desk_backup: true
      bailiwick_mail:
        address: legal@example.org
        server: mail.example.org
        user: legal@example.org
        password_file: mail.password
        # The name with which your mail server begins its Authentication-Results headers.
        authserv_id: mx.example.org
      # These addresses are told when work is waiting.
      bailiwick_notices:
        clerks: [clerks@example.org]
        workflow: [disclosure@example.org]
        legal_review: [reviewers@counsel.example]
        panel: [rights@example.org]

# The operator that renews the keys every day, and applies each new bundle.
routine:
  hosts:
    ops-1:

# You log in to these machines as their users, and so could read their keys. Leave out everybody who sends you a card instead.
people:
  vars:
    ansible_user: "{{ inventory_hostname }}"
  hosts:
    olga: {bailiwick_role: operator}
    omar: {bailiwick_role: operator}
    backend-1: {bailiwick_role: backend}
