/** Lists the personal data of a private customer: where each item is stored, and how it is erased. */
import type { ComponentChildren } from "preact";
import { Card } from "../../ui/card.tsx";
import { Page } from "../../ui/page.tsx";

interface DataItem {
  readonly title: string;
  readonly where: string;
  readonly readers: string;
  readonly erasure: ComponentChildren;
}

const ITEMS: readonly DataItem[] = [
  {
    title: "Your name, email address and passkeys",
    where:
      "On the server of the registrar with which you signed up. This browser also keeps your name, and your passkey is labelled with your email address. While you sign up, this tab keeps what you entered.",
    readers:
      "The registrar. If email notifications are on, it also learns the kind and the deadline of anything that waits for you, and the amounts with which your orders will settle.",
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
      "You, the other party and its staff. Either of you can show messages to the arbiter of a dispute. The network holds your full address back until the maker accepts, but a maker that helps to run the network can read it earlier. Those who run the network see who writes to whom, and when.",
    erasure:
      "Automatically, normally 180 days after the order ends, or after you sent a question to a maker. Ask the maker to erase any copy that it has made.",
  },
  {
    title: "Your bank account",
    where: "With the issuer, which is the company that holds the customers' money.",
    readers:
      "The issuer and the banks that carry your transfers. The banks can link you to your account here. Makers never see it.",
    erasure:
      "The issuer's server erases it once the transfer is booked. The issuer may have to keep its bank statements and payment files by law. The shared records keep a code with which only the issuer can recognise the first bank account that you paid from.",
  },
  {
    title: "A file that you upload for a price",
    where: "Only in this browser until you order. After that, encrypted on the servers that run the network.",
    readers:
      "You, the maker that accepts your order, and the arbiter of a dispute. Those who run the network each hold a part of its key, so enough of them together could read it.",
    erasure: (
      <>
        Remove it under <a href="/files">Files</a> after the order has ended.
      </>
    ),
  },
  {
    title: "The text of a review",
    where: "In a public file on the servers that run the network.",
    readers: "Anyone. It is shown with the generated name of your account.",
    erasure:
      "Choose Withdraw your text on the order's page. The stars stay, and so do any copies that others have made.",
  },
  {
    title: "Your key and an unfinished checkout",
    where: "In this browser. The key is locked by your passkey or passphrase.",
    readers:
      "Anyone who can use this browser while you are signed in, and the operator of this site. A checkout that you start without signing in is open to anyone who uses this browser.",
    erasure:
      "Choose Discard in the checkout, or sign out. Clear the site's data in your browser to delete the key and your name too.",
  },
  {
    title: "Your account, country, orders and payments",
    where:
      "In the network's shared records, under a generated name. They hold no name, address, email address or bank account.",
    readers:
      "The generated name and your country: anyone. Orders and payments: the organisations that run the network, and the other parties of each order. On an open network, anyone. Your registrar, the issuer and your makers can tell that the account is yours.",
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
