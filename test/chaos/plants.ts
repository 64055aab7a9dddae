/** Real failures, outside what the product promises to survive. They show that the checker can fail. */
import type { Clients } from "./clients.ts";
import type { Network } from "./network.ts";

/** Every disk of the main chain ignores syncs, and then loses power. */
async function loseWrite(network: Network, clients: Clients): Promise<void> {
  const hosts = network.nodes("main");
  const height = clients.heights.main;
  for (const host of hosts) host.signal("SIGSTOP");
  const restores = hosts.map((it) => it.disk.ignoreSyncs());
  for (const host of hosts) host.signal("SIGCONT");
  await clients.probe("main");
  await Promise.all(hosts.map((it) => it.stop("SIGKILL")));
  for (const restore of restores) restore();
  for (const { disk } of hosts) disk.losePower(clients.random, 0);
  for (const host of hosts) host.start();
  await network.untilReady(hosts, height);
}

/** A client loses its journal and repeats a payment, so it signs a second transaction. */
async function payTwice(_: Network, clients: Clients): Promise<void> {
  const payment = clients.payment("main");
  const intent = clients.newIntent(payment);
  await clients.run(payment, intent);
  clients.journal.delete(intent.id);
  await clients.run(payment, intent);
}

export const PLANTS = new Map([
  ["lost-write", loseWrite],
  ["double-payment", payTwice],
]);
