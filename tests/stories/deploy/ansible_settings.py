"""Tests how the playbook merges an inventory's settings into settings.toml: ansible_settings.py."""

import sys
import unittest
from pathlib import Path

import tomllib

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[3] / "deploy/ansible/files"))

from merge_settings import BEGIN, END, merge_texts  # noqa: E402

OWN = """# A comment.
unserved = "unknown"
second_look = { minutes = 10 }

[budget]
records_per_request = 1000
records_per_day = 10000

[budget.orders]
requests_per_officer_day = 10

[FR]
continues = [
  "[budget]",
]

[[earlier_custody]]
kept_in = "FR"
"""
INVENTORY = """foreign_policies = true
second_look.minutes = 0
budget = { records_per_request = 70000 }
[FR]
witnesses = [{ name = "é\\"", "a.b" = 1 }]
[edge]
territories = { RE = "FR" }
"""


class Merging(unittest.TestCase):
    def test_the_inventory_replaces_only_its_own_values(self) -> None:
        expected = tomllib.loads(OWN) | {"foreign_policies": True, "second_look": {"minutes": 0}}
        expected["budget"]["records_per_request"] = 70000
        expected["FR"]["witnesses"] = [{"name": 'é"', "a.b": 1}]
        expected["edge"] = {"territories": {"RE": "FR"}}
        merged = merge_texts(OWN, INVENTORY)
        self.assertEqual(tomllib.loads(merged), expected)
        self.assertEqual(merge_texts(merged, INVENTORY), merged)
        self.assertEqual(merge_texts(merged, ""), OWN)

    def test_a_table_that_was_appended_since_stays(self) -> None:
        settings = merge_texts(OWN, INVENTORY) + '[[earlier_custody]]\ncountry = "BE"\nkept_in = "FR"\n'
        self.assertEqual(len(tomllib.loads(merge_texts(settings, "[metrics]"))["earlier_custody"]), 2)

    def test_the_file_of_an_earlier_playbook_is_kept_or_repaired(self) -> None:
        inventory = "[edge]\nunserved = 'refuse' # as before\n"
        earlier = OWN + BEGIN + inventory + END
        self.assertEqual(merge_texts(earlier, inventory), earlier)
        inventory = "[budget]\nrecords_per_day = 7\n"
        repaired = merge_texts(OWN + BEGIN + inventory + END, inventory)
        self.assertEqual(tomllib.loads(repaired)["budget"]["records_per_day"], 7)

    def test_bad_settings_are_named(self) -> None:
        for inventory, reason in [("[budget", "bailiwick_settings is not valid"), ("earlier_custody = []", "itself")]:
            with self.assertRaisesRegex(SystemExit, reason):
                merge_texts(OWN, inventory)


if __name__ == "__main__":
    unittest.main()
