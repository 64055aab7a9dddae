/** The systemd units of a node and of its signer. */

export interface Service {
  /** The name of the unit, of its user and of its directory in /var/lib. */
  readonly name: string;
  /** The file in the service's home that shows that it is initialised. */
  readonly marker: string;
  readonly keyFile: string;
  readonly credential: string;
}

/** The node reaches the signer's socket through this group. */
export const GROUP = "touchmark";

export const NODE: Service = {
  name: "touchmark",
  marker: "config",
  keyFile: "config/validator_key.json",
  credential: "/etc/touchmark/passphrase",
};

export const SIGNER: Service = {
  name: "touchmark-signer",
  marker: ".",
  keyFile: "validator_key.json",
  credential: "/etc/touchmark/signer-passphrase",
};

export function homeOf({ name }: Service): string {
  return `/var/lib/${name}`;
}

export interface UnitOptions {
  /** The absolute command that runs `touchmark-node`. */
  readonly program: readonly string[];
  /** Further flags for that command. */
  readonly flags: readonly string[];
  readonly hasPassphrase: boolean;
}

/** systemd splits a command at spaces, and expands `%` and `$`. */
function quote(word: string): string {
  return /^[\w/.:@,=-]+$/.test(word) ? word : JSON.stringify(word).replaceAll(/[%$]/g, "$&$&");
}

/** MemoryDenyWriteExecute is absent, because Node compiles code while it runs. */
const SANDBOX = `# A hardware HSM needs exceptions. See docs/guide/signer.md.
CapabilityBoundingSet=
NoNewPrivileges=yes
UMask=0077
PrivateDevices=yes
PrivateTmp=yes
ProtectSystem=strict
ProtectHome=yes
ProtectClock=yes
ProtectControlGroups=yes
ProtectHostname=yes
ProtectKernelLogs=yes
ProtectKernelModules=yes
ProtectKernelTunables=yes
ProtectProc=invisible
LockPersonality=yes
RestrictNamespaces=yes
RestrictRealtime=yes
RestrictSUIDSGID=yes
SystemCallArchitectures=native
SystemCallFilter=@system-service
# Node tries some newer system calls, and continues without them. By default, the filter would kill it.
SystemCallErrorNumber=EPERM`;

function commonLines(service: Service, verb: string, { program, flags, hasPassphrase }: UnitOptions): string {
  const command = [...program, verb, "--home", homeOf(service), ...flags].map(quote).join(" ");
  const passphrase = ` --passphrase-file \${CREDENTIALS_DIRECTORY}/passphrase
LoadCredential=passphrase:${service.credential}`;
  return `User=${service.name}
Group=${GROUP}
ExecStart=${command}${hasPassphrase ? passphrase : ""}
StateDirectory=${service.name}
StateDirectoryMode=0700
Restart=on-failure
${SANDBOX}`;
}

const HEADER =
  "# Written by `touchmark node service install`. Put your changes in a drop-in, with `systemctl edit`.";

export function nodeUnit(options: UnitOptions): string {
  const reload = [...options.program, "reload", "--home", homeOf(NODE)].map(quote).join(" ");
  return `${HEADER}
[Unit]
Description=Touchmark node
Wants=network-online.target
After=network-online.target chronyd.service ${SIGNER.name}.service

[Service]
# The node ignores clock steps after startup (N-20), so wait up to a minute for chrony to synchronise.
ExecStartPre=-/usr/bin/chronyc waitsync 60 0.05 0 1
${commonLines(NODE, "start", options)}
# Unlike SIGHUP, this command waits for the result, and fails if a file is invalid.
ExecReload=${reload}
RestartSec=2
# A restart does not fix usage errors (2), setup errors (3) or a halt (6).
RestartPreventExitStatus=2 3 6
# Allow time to close the databases.
TimeoutStopSec=60
LimitNOFILE=65536
# Compiled code shortens the next start.
CacheDirectory=${NODE.name}
CacheDirectoryMode=0700
Environment=NODE_COMPILE_CACHE=%C/${NODE.name}
# The running node writes snapshot exports itself.
ReadWritePaths=-/var/backups/touchmark
# Listening on all interfaces needs AF_NETLINK to enumerate them.
RestrictAddressFamilies=AF_INET AF_INET6 AF_UNIX AF_NETLINK
# Scheduling delays make receive timestamps late.
Nice=-5

[Install]
WantedBy=multi-user.target
`;
}

/** Without further flags, the signer serves the node on this host and has no network. */
export function signerUnit(options: UnitOptions): string {
  const isLocal = options.flags.length === 0;
  const hasEndpoint = options.flags.some((it) => /^--(?:listen|socket)\b/.test(it));
  const flags = [...(hasEndpoint ? [] : ["--socket", `/run/${SIGNER.name}/signer.sock`]), ...options.flags];
  return `${HEADER}
[Unit]
Description=Touchmark signer
Wants=network-online.target
After=network-online.target
Before=${NODE.name}.service

[Service]
# The signer has its own user, so a compromised node cannot read the key or the signing state.
${commonLines(SIGNER, "signer", { ...options, flags })}
RuntimeDirectory=${SIGNER.name}
RuntimeDirectoryMode=0750
RestartSec=1
RestartPreventExitStatus=2 3
PrivateNetwork=${isLocal ? "yes" : "no"}
RestrictAddressFamilies=AF_UNIX${isLocal ? "" : " AF_INET AF_INET6"}

[Install]
WantedBy=multi-user.target
`;
}
