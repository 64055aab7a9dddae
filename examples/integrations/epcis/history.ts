/** Prints the EPCIS events of a unit, a lot or a GTIN, oldest first. Usage: API_KEY=tmi_… node history.ts URI */

interface EpcisEvent {
  readonly eventTime: string;
  readonly type: string;
  readonly bizStep?: string;
  readonly "touchmark:event"?: string;
}

const [uri = ""] = process.argv.slice(2);
const server = process.env["SERVER"] ?? "http://127.0.0.1:7801";
const headers = { authorization: `Bearer ${process.env["API_KEY"]}` };
// EPCIS treats a lot as a class, and a unit as an instance.
const parameter = /\/10\/|:lgtin:|:lot1/.test(uri) ? "MATCH_anyEPCClass" : "MATCH_anyEPC";
const query = new URLSearchParams({ [parameter]: uri, orderBy: "eventTime", orderDirection: "ASC" });

let url: string | undefined = `${server}/epcis/events?${query}`;
while (url !== undefined) {
  const response: Response = await fetch(url, { headers });
  const body = JSON.parse(await response.text());
  if (!response.ok) throw new Error(body.detail);
  const events: readonly EpcisEvent[] = body.epcisBody.queryResults.resultsBody.eventList;
  for (const { eventTime, type, bizStep = "", "touchmark:event": source = "captured" } of events)
    console.log(eventTime, type.padEnd(19), bizStep.padEnd(16), source);
  url = /<(.+)>; rel="next"/.exec(response.headers.get("link") ?? "")?.[1];
}
