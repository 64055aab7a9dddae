import { Check, ChevronsUpDown, Globe, Lock, Settings2 } from "lucide-preact";
import { useId, useRef } from "preact/hooks";
import { addressOn } from "../network/address.ts";
import { type Chain, currentChain, isSameChain, savedChannels, servedChain } from "../network/chains.ts";

function nameOf({ channel }: Chain): string {
  return channel?.name ?? "Main chain";
}

function ChainLabel({ chain }: { readonly chain: Chain }) {
  return (
    <>
      {chain.channel === undefined ? <Globe size={16} /> : <Lock size={16} />}
      <span>{nameOf(chain)}</span>
    </>
  );
}

/** Names the current chain. A browser that knows only the main chain has nothing to choose from. */
export function ChainSwitcher() {
  const id = useId();
  const menu = useRef<HTMLDivElement>(null);

  const current = currentChain();
  const chains = [servedChain(), ...savedChannels()];
  if (chains.length === 1 && current.channel === undefined) return null;

  const hide = () => menu.current?.hidePopover();
  return (
    <>
      <button
        type="button"
        class="button chain-button"
        popoverTarget={id}
        aria-label={`Switch chain: ${nameOf(current)}`}
      >
        <ChainLabel chain={current} />
        <ChevronsUpDown size={14} />
      </button>
      <div ref={menu} id={id} popover="auto" class="account-menu chain-menu">
        {chains.map((chain) => (
          <a
            key={chain.trusted.chainId}
            href={addressOn(chain, "/")}
            title={chain.trusted.chainId}
            aria-current={isSameChain(chain, current) ? "true" : undefined}
            onClick={hide}
          >
            <ChainLabel chain={chain} />
            {isSameChain(chain, current) && <Check size={16} />}
          </a>
        ))}
        <hr />
        <a href="/channels" onClick={hide}>
          <Settings2 size={16} /> All channels
        </a>
      </div>
    </>
  );
}
