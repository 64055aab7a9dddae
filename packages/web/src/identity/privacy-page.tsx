/** Lists the personal data of a private customer: where each item is stored, and how it is erased. */
import type { ComponentChildren } from "preact";
import { Card } from "../ui/card.tsx";
import { Page } from "../ui/page.tsx";

interface DataItem {
  readonly title: string;
  readonly where: string;
  readonly readers: string;
  readonly erasure: ComponentChildren;
}

const ITEMS: readonly DataItem[] = [
  {
    title: "Your name, email address and passkeys",
    where: "On the server of the registrar with which you signed up.",
    readers:
      "The registrar. If email notifications are on, it also learns the kind and the deadline of anything that waits for you.",
    erasure: (
      <>
        Whenever you choose, under <a href="/account">Personal data</a> on your account page. You can download
        the data there too.
      </>
    ),
  },
  {
    title: "Your delivery address and messages",
    where: "Encrypted, on the servers that run the network.",
    readers:
      "You, the other party and its staff. Either of you can show messages to the arbiter of a dispute. The network holds your full address back until the maker accepts, but a maker that helps to run the network can read it earlier.",
    erasure:
      "Automatically, normally 180 days after the order ends. Ask the maker to erase any copy that it has made.",
  },
  {
    title: "Your bank account",
    where: "With the issuer, which is the company that holds the customers' money.",
    readers: "The issuer and the banks that carry your transfers. Makers never see it.",
    erasure:
      "The issuer's server erases it once the transfer is booked. The issuer may have to keep its bank statements by law.",
  },
  {
    title: "A file that you upload for a price",
    where: "Only in this browser until you order. After that, encrypted on the servers that run the network.",
    readers: "You, the maker that accepts your order, and the arbiter of a dispute.",
    erasure: (
      <>
        Remove it under <a href="/files">Files</a> after the order has ended.
      </>
    ),
  },
  {
    title: "The text of a review",
    where: "In a public file on the servers that run the network.",
    readers: "Anyone.",
    erasure: "Choose Withdraw your text on the order's page. The stars stay.",
  },
  {
    title: "Your key and an unfinished checkout",
    where: "In this browser. The key is locked by your passkey or passphrase.",
    readers: "Anyone who can use this browser while you are signed in, and the operator of this site.",
    erasure: "Sign out to delete the checkout. Clear the site's data in your browser to delete the key too.",
  },
  {
    title: "Your account, country, orders and payments",
    where:
      "In the network's shared records, under a generated name. They hold no name, address, email address or bank account.",
    readers:
      "The organisations that run the network, and the other parties of each order. On an open network, anyone. Your registrar, the issuer and your makers can tell that the account is yours.",
    erasure: "Never. The shared records are permanent.",
  },
];

export function PrivacyPage() {
  return (
    <Page
      narrow
      title="Privacy"
      description="What is stored about you as a private customer, who can read it, and how it is erased. A business's name is public. Backups can keep erased data until they expire."
    >
      {ITEMS.map(({ title, where, readers, erasure }) => (
        <Card
          key={title}
          title={title}
          details={[
            ["Stored", where],
            ["Readable by", readers],
            ["Erased", erasure],
          ]}
        />
      ))}
    </Page>
  );
}
