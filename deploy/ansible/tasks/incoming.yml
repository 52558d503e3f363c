# Brings the files in `own_files`, the texts in `own_texts` and the other organisation's roster to the administrator's machine.
# Every command of `org` signs a new version, so each file is given to one only once.
- name: Copy the incoming files, and list those that are new or have changed
  ansible.builtin.shell:
    cmd: |
      set -e
      rm -rf incoming
      mkdir -p incoming applied
      while IFS=: read -r content name; do
        [ -z "$name" ] || echo "$content" | base64 --decode >"incoming/$name"
      done
      for file in incoming/* settings.toml; do cmp --silent "$file" "applied/${file#*/}" || echo "$file"; done
    stdin: |
      {% for file in own_files + query('ansible.builtin.fileglob', exchange ~ '/in/*.roster') %}
      {{ lookup('ansible.builtin.pipe', 'base64 <' ~ file | quote).split() | join }}:{{ file | basename }}
      {% endfor %}
      {% for name, text in (own_texts | default({})).items() if text %}
      {{ text | b64encode }}:{{ name }}
      {% endfor %}
    chdir: "{{ organisation_folder }}"
  register: pending
  changed_when: false
