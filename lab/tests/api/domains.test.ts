import { Lab } from "./helpers";

const records = "/v2/domains/example.org/records";

async function domain(): Promise<Lab> {
  const lab = await Lab.start();
  expect((await lab.post("/v2/domains", { name: "Example.org" })).status).toBe(201);
  return lab;
}

test("the name server follows a changed record, and knows no other name", async () => {
  const lab = await domain();
  const record = { type: "A", name: "@", data: "198.18.0.7" };
  const { body } = await lab.post<{ domain_record: { id: number } }>(records, record);
  await lab.put(`${records}/${body.domain_record.id}`, { data: "198.18.0.9", ttl: 60 });
  expect(lab.api.lookUp("EXAMPLE.org", "A")).toEqual([
    { name: "example.org", type: "A", data: "198.18.0.9", ttl: 60 },
  ]);
  expect(lab.api.lookUp("example.org", "AAAA")).toEqual([]);
  for (const name of ["registry-1.docker.io", "www.example.org", "notexample.org"])
    expect(lab.api.lookUp(name, "A")).toBeUndefined();
});

test.each([
  ["an invalid address", { type: "A", name: "@", data: "example.org" }],
  ["a type that the lab does not answer", { type: "MX", name: "@", data: "mail.example.org." }],
  ["an invalid name", { type: "A", name: "a b", data: "198.18.0.7" }],
  ["too short a time to live", { type: "A", name: "@", data: "198.18.0.7", ttl: 5 }],
])("a record with %s is refused", async (_what, body) => {
  expect((await (await domain()).post(records, body)).status).toBe(422);
});
