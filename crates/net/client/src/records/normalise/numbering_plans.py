"""Writes numbering_plans.tsv from libphonenumber's data, as the Python package `phonenumbers` ships it.

    pip install --upgrade phonenumbers && python3 numbering_plans.py DATE_OF_THAT_RELEASE
"""

import datetime
import pathlib
import sys

import phonenumbers
from phonenumbers import PhoneMetadata

KINDS = "fixed_line mobile voip personal_number uan pager voicemail toll_free shared_cost premium_rate".split()

lines = [
    f"# {phonenumbers.__version__} {datetime.date.fromisoformat(sys.argv[1])}",
    "# Written by numbering_plans.py from libphonenumber, copyright The Libphonenumber Authors, Apache License 2.0.",
    "# calling code, region, trunk prefix, leading digits, and then the lengths and pattern of each kind of number",
]
for code, regions in sorted(phonenumbers.COUNTRY_CODE_TO_REGION_CODE.items()):
    # The main country of a calling code comes first.
    for region in regions:
        plan = PhoneMetadata.metadata_for_region_or_calling_code(code, region)
        cells = [str(code), region, plan.national_prefix or "", plan.leading_digits or ""]
        for kind in (getattr(plan, name) for name in KINDS):
            if kind and kind.national_number_pattern:
                lengths = kind.possible_length or plan.general_desc.possible_length
                cells.append(",".join(map(str, lengths)) + " " + kind.national_number_pattern)
        lines.append("\t".join(cells[:4] + list(dict.fromkeys(cells[4:]))))
pathlib.Path(__file__).with_suffix(".tsv").write_text("\n".join(lines) + "\n")
