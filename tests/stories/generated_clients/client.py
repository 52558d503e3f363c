"""Hands records to an edge through the client that openapi-python-client makes of its document."""

import datetime
import os
import ssl
import uuid

from bailiwick_edge_client import Client
from bailiwick_edge_client.api.default import put_record, put_records
from bailiwick_edge_client.models import (
    CustodyBasis,
    ErrorBody,
    IpInput,
    IpInputEvent,
    IpInputTransport,
    IpRecord,
    PhoneInput,
    PhoneRecord,
    PutRecords,
    RecordStatus,
)

tls = ssl.create_default_context(cafile=os.environ["AUTHORITIES"])
tls.load_cert_chain(os.environ["CERTIFICATE"], os.environ["KEY"])
edge = Client(base_url=os.environ["EDGE"], verify_ssl=tls)
now = datetime.datetime.now(datetime.timezone.utc)

number = PhoneInput(number="+33612345678", confirmed_at=now)
phone = PhoneRecord(id=uuid.uuid4(), account="python-1", phone=number)
stored = put_record.sync_detailed(client=edge, body=phone)
assert stored.status_code == 201, stored
assert stored.parsed.status == RecordStatus.STORED, stored
assert (stored.parsed.custody, stored.parsed.basis) == ("FR", CustodyBasis.PHONE_REGION), stored

seen = IpInput(address="192.0.2.7", event=IpInputEvent.LOGIN, seen_at=now, transport=IpInputTransport.TCP)
login = IpRecord(account="python-1", residence="FR", ip=seen)
both = put_records.sync(client=edge, body=PutRecords(records=[phone, login]))
assert [result.status for result in both.results] == [RecordStatus.DUPLICATE, RecordStatus.STORED], both

empty = put_records.sync_detailed(client=edge, body=PutRecords(records=[]))
assert empty.status_code == 400 and isinstance(empty.parsed, ErrorBody), empty
assert empty.parsed.error.code == "empty", empty
print("done")
