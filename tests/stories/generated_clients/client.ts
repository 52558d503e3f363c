// Hands records to an edge through the client that @hey-api/openapi-ts makes of its document.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { Agent, setGlobalDispatcher } from "undici";

import { createClient } from "./edge/client/index.js";
import { putRecord, putRecords } from "./edge/sdk.gen.js";
import type { IpRecord, PhoneRecord, RecordInput } from "./edge/types.gen.js";

const env = (name: string): string => process.env[name] ?? assert.fail(`${name} is not set`);
setGlobalDispatcher(
  new Agent({
    connect: {
      ca: readFileSync(env("AUTHORITIES")),
      cert: readFileSync(env("CERTIFICATE")),
      key: readFileSync(env("KEY")),
    },
  }),
);
const client = createClient({ baseUrl: env("EDGE") });
const now = new Date().toISOString();

const phone: PhoneRecord = { account: "node-1", phone: { number: "+33612345679", confirmed_at: now } };
const login: IpRecord = {
  account: "node-1",
  residence: "FR",
  ip: { address: "192.0.2.8", event: "login", seen_at: now, transport: "tcp" },
};
// @ts-expect-error A record needs one of them.
const neither: RecordInput = { account: "node-1" };
const both: RecordInput = { ...phone, ...login };

const stored = await putRecord({ client, body: phone });
assert.equal(stored.response?.status, 201);
assert.equal(stored.data?.status, "stored");
assert.equal(stored.data?.custody, "FR");
assert.equal(stored.data?.basis, "phone-region");

const batch = await putRecords({ client, body: { records: [login, both] } });
assert.deepEqual(batch.data?.results.map((result) => result.status), ["stored", "refused"]);
assert.equal(batch.data?.results[1]?.error?.code, "two_identifiers");

const empty = await putRecords({ client, body: { records: [] } });
assert.equal(empty.response?.status, 400);
console.log("done");
