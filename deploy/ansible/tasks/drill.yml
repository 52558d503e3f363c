# Prepares bailiwick-drill.service on a desk's machine. The desk's own key enters the drill's order.
- name: Make the key of the drill's officer, and the plan
  ansible.builtin.shell:
    cmd: |
      set -e
      if [ ! -e officer-drill.key ]; then
        # The register needs a key for the authority too, but nothing is ever signed with it.
        bailiwick key generate reviewer --out unused.key >drill.public
        rm unused.key
        bailiwick key generate reviewer --out officer-drill.key >>drill.public
        chown bailiwick officer-drill.key
      fi
      [ -e drill.toml ] || install -m 0644 /dev/stdin drill.toml
      sed --in-place 's/^jurisdiction = .*/jurisdiction = "{{ bailiwick_drill }}"/' drill.toml
      grep --only-matching --extended-regexp '[0-9a-f]{64}' drill.public
    chdir: /etc/bailiwick
    stdin: |
      jurisdiction = "{{ bailiwick_drill }}"
      backend = "/var/lib/bailiwick-drill/backend/profile.toml"
      intake = "desk.toml"
      recipient = "/var/lib/bailiwick-drill/recipient/profile.toml"
      officer = "officer-drill"
      officer_key = "officer-drill.key"
      deadline_seconds = 28800
      metrics = "/var/lib/bailiwick-drill/drill.prom"
  become: true
  register: officer
  changed_when: false

- name: Keep the public keys
  ansible.builtin.copy:
    content: "{{ officer.stdout }}\n"
    dest: "{{ drill_file }}"
    mode: "0644"
  delegate_to: localhost
  when: drill_keys != officer.stdout_lines
