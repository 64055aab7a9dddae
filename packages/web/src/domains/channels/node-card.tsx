import { ClientError, InputError, LightApi } from "@touchmark/client";
import { idToText } from "@touchmark/core";
import { trustChannelNode } from "@touchmark/tasks/internal/channels/trust-node";
import { useState } from "preact/hooks";
import { anonymousClient } from "../../account/connection.ts";
import { addressOn } from "../../network/address.ts";
import { type Chain, currentChain, forgetChannel, isSameChain, saveChannel } from "../../network/chains.ts";
import { Button, ButtonLink } from "../../ui/button.tsx";
import { Card } from "../../ui/card.tsx";
import { TextField } from "../../ui/forms/fields.tsx";
import { Form } from "../../ui/forms/form.tsx";
import { Notice } from "../../ui/notice.tsx";
import { capitalize } from "../../ui/text.ts";
import type { ChannelView } from "./channel-view.ts";

/** The Content Security Policy allows no other address. */
const ALLOWED_URL = /^(?:https:\/\/|http:\/\/(?:127\.0\.0\.1|localhost)(?::|$))/;

function nodeAt(text: string): LightApi {
  const node = new LightApi({ url: text.trim() });
  if (ALLOWED_URL.test(node.url)) return node;
  throw new InputError(
    `the address ${node.url} does not use HTTPS`,
    "Enter the node's https:// address. Plain HTTP works only for 127.0.0.1 and localhost.",
  );
}

function explain(error: unknown): never {
  if (!(error instanceof ClientError && error.code === "NODE_UNREACHABLE")) throw error;
  throw new InputError(
    "the browser cannot reach the node",
    `Check the address, and that the node runs. If it sets \`api.cors-origins\`, add ${location.origin}.`,
  );
}

function ConnectForm({ view: { summary, mainChain } }: { readonly view: ChannelView }) {
  const [url, setUrl] = useState("");
  const connect = async () => {
    saveChannel(await trustChannelNode(anonymousClient(mainChain), summary.id, nodeAt(url)).catch(explain));
  };
  return (
    <Form submitLabel="Connect" busyLabel="Checking…" onSubmit={connect}>
      <TextField
        label="Node address"
        hint="Your organisation's node in this channel. The address stays in this browser."
        example="https://channel.example.com"
        required
        value={url}
        onChange={setUrl}
      />
    </Form>
  );
}

function ConnectedNode({ view, chain }: { readonly view: ChannelView; readonly chain: Chain }) {
  const { summary, mainChain, nodeError } = view;
  const path = `/channels/${idToText("chan", summary.id)}`;
  const isInside = isSameChain(chain, currentChain());
  const disconnect = (): void => {
    forgetChannel(summary.id);
    if (isInside) location.assign(addressOn(mainChain, path));
  };
  return (
    <>
      <code>{chain.url}</code>
      {nodeError !== undefined && (
        <Notice tone="warning" title="The node could not be read">
          {capitalize(nodeError)}.
        </Notice>
      )}
      <div class="row">
        {!isInside && (
          <ButtonLink href={addressOn(chain, summary.channel === undefined ? path : "/")}>
            {summary.channel === undefined ? "Sign in to the channel" : "Enter the channel"}
          </ButtonLink>
        )}
        <Button onClick={disconnect}>Disconnect</Button>
      </div>
    </>
  );
}

/** The main chain does not know a channel's nodes, so the user names one. */
export function NodeCard({ view }: { readonly view: ChannelView }) {
  const { channelChain } = view;
  return (
    <Card title="Your node">
      {channelChain === undefined ? (
        <ConnectForm view={view} />
      ) : (
        <ConnectedNode view={view} chain={channelChain} />
      )}
    </Card>
  );
}
