// Sends a phone number and a login with the client that OpenAPI Generator has made in the folder `edge`
// (docs/backends/connect.md). It needs the package undici.

import { randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import { Agent, setGlobalDispatcher } from "undici";

import { Configuration, DefaultApi } from "./edge";

async function main(): Promise<void> {
  const file = (name: string) => readFileSync(`bailiwick-dev/tls/${name}`);
  const connect = { ca: file("authority.pem"), cert: file("backend-1.pem"), key: file("backend-1.key") };
  setGlobalDispatcher(new Agent({ connect }));
  const api = new DefaultApi(new Configuration({ basePath: "https://127.0.0.1:7400" }));

  const row = { account: "account-4714", residence: "DE", number: "+4915112345671", since: new Date() };
  const numbers = await api.putNumbers({ putNumbers: { numbers: [row] } });
  console.log(numbers.results[0].status);

  const ip = { address: "192.0.2.7", port: 51234, transport: "tcp", event: "login", seenAt: new Date() } as const;
  const login = { id: randomUUID(), account: "account-4714", residence: "DE", ip };
  const records = await api.putRecords({ putRecords: { records: [login] } });
  console.log(records.results[0].status);
}

main();
