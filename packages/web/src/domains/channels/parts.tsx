import { channelState } from "@touchmark/tasks/internal/channels";
import type { ComponentChildren } from "preact";
import { type Chain, mainChain } from "../../network/chains.ts";
import { statusBadge } from "../../ui/badge.tsx";
import { Notice } from "../../ui/notice.tsx";
import { Page } from "../../ui/page.tsx";

export const ChannelBadge = statusBadge(channelState.badges);

/** `children` must not call hooks. Render a component instead. */
export function WithMainChain({ children }: { readonly children: (main: Chain) => ComponentChildren }) {
  const main = mainChain();
  if (main !== undefined) return <>{children(main)}</>;
  return (
    <Page narrow title="Channels">
      <Notice title="This page needs the main chain">
        You opened the app on a channel's node, which shows only that channel. To see the channel's status,
        deposit, withdraw or disclose, open the app on a main-chain node and connect this node there:{" "}
        <code>{location.origin}</code>
      </Notice>
    </Page>
  );
}
