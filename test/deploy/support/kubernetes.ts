/** A Kubernetes cluster of one node, on a host of the kind `engine`. Nothing in it enforces NetworkPolicy. */
import { buildImage, startDocker } from "./docker.ts";
import { kubernetesPrograms } from "./downloads.ts";
import type { Host } from "./host.ts";
import { PAUSE_IMAGE } from "./images.ts";
import { installLinkDelay } from "./link-delay.ts";
import { OPEN_FILES } from "./overrides.ts";
import type { Shell } from "./shell.ts";
import { CA_FILE, RELEASE, type Site } from "./site.ts";

/** The namespace in the guide. It enforces the security level `restricted`. */
const NAMESPACE = "mint";
/** The image's name in the guide. */
export const REPOSITORY = "registry.example.com/touchmark";
export const STORAGE_CLASS = "local";
/** The Ingress controller runs on the host, so pods see it at the address of their bridge. */
export const INGRESS_ADDRESS = "10.244.0.1";

const POD_SUBNET = "10.244.0.0/24";
const SERVICE_SUBNET = "10.96.0.0/24";
const VOLUMES = 8;
const DIRECTORY = "/etc/kubernetes";
const KUBECONFIG = `${DIRECTORY}/admin.conf`;
/** Docker has a containerd of its own. */
const SOCKET = "/run/cri/containerd.sock";
const CTR = `ctr --address ${SOCKET} --namespace k8s.io`;
const TOKEN = "insecure-test-token";

const CONTAINERD_CONFIG = `
version = 2
state = "/run/cri"
grpc.address = "${SOCKET}"

[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "${PAUSE_IMAGE}"
cni.bin_dir = "/usr/lib/cni"
# These features need more privileges than the host may have.
restrict_oom_score_adj = true
disable_apparmor = true
disable_hugetlb_controller = true`;

const POD_NETWORK_FILE = "/etc/cni/net.d/pods.conflist";
const POD_NETWORK = {
  cniVersion: "1.0.0",
  name: "pods",
  plugins: [
    {
      type: "bridge",
      bridge: "cni0",
      isGateway: true,
      hairpinMode: true,
      ipMasq: true,
      ipam: { type: "host-local", subnet: POD_SUBNET, routes: [{ dst: "0.0.0.0/0" }] },
    },
  ],
};

function kubeletConfig({ address }: Host): object {
  return {
    apiVersion: "kubelet.config.k8s.io/v1beta1",
    kind: "KubeletConfiguration",
    containerRuntimeEndpoint: `unix://${SOCKET}`,
    cgroupDriver: "cgroupfs",
    failCgroupV1: false,
    failSwapOn: false,
    oomScoreAdj: 0,
    maxOpenFiles: OPEN_FILES,
    authentication: { anonymous: { enabled: true }, webhook: { enabled: false } },
    authorization: { mode: "AlwaysAllow" },
    clusterDNS: [address],
    clusterDomain: "cluster.local",
    resolvConf: "",
    // The disk is shared with other work, and a deleted image could not be pulled again.
    evictionHard: { "nodefs.available": "1%" },
    imageGCHighThresholdPercent: 100,
  };
}

/** Of the type `local`, because Kubernetes does not apply fsGroup to a hostPath. */
function volume(name: string): object {
  const anyNode = { matchExpressions: [{ key: "kubernetes.io/os", operator: "Exists" }] };
  return {
    apiVersion: "v1",
    kind: "PersistentVolume",
    metadata: { name },
    spec: {
      storageClassName: STORAGE_CLASS,
      capacity: { storage: "100Gi" },
      accessModes: ["ReadWriteOnce"],
      local: { path: `/srv/${name}` },
      nodeAffinity: { required: { nodeSelectorTerms: [anyNode] } },
    },
  };
}

const CLUSTER_OBJECTS = [
  {
    apiVersion: "v1",
    kind: "Namespace",
    metadata: { name: NAMESPACE, labels: { "pod-security.kubernetes.io/enforce": "restricted" } },
  },
  {
    apiVersion: "storage.k8s.io/v1",
    kind: "StorageClass",
    metadata: { name: STORAGE_CLASS, annotations: { "storageclass.kubernetes.io/is-default-class": "true" } },
    provisioner: "kubernetes.io/no-provisioner",
  },
  // conda-forge has no nginx controller, so Traefik serves the class that the chart names by default.
  {
    apiVersion: "networking.k8s.io/v1",
    kind: "IngressClass",
    metadata: { name: "nginx" },
    spec: { controller: "traefik.io/ingress-controller" },
  },
];

async function startControlPlane(site: Site, { address, name }: Host, admin: Shell): Promise<void> {
  await site.authority.issue([name], admin);
  await admin.write("tokens.csv", `${TOKEN},admin,1,system:masters`);
  await admin.run(`
    kubectl config set-cluster test --server https://${name}:6443 --certificate-authority ${CA_FILE}
    kubectl config set-credentials admin --token ${TOKEN}
    kubectl config set-context test --cluster test --user admin --namespace ${NAMESPACE}
    kubectl config use-context test`);

  await admin.start("etcd", "etcd --data-dir etcd --unsafe-no-fsync");
  await admin.start(
    "kube-apiserver",
    `kube-apiserver --etcd-servers http://127.0.0.1:2379 --advertise-address ${address} \
      --tls-cert-file fullchain.pem --tls-private-key-file privkey.pem \
      --token-auth-file tokens.csv --authorization-mode RBAC --service-account-issuer test \
      --service-account-key-file fullchain.pem --service-account-signing-key-file privkey.pem \
      --service-cluster-ip-range ${SERVICE_SUBNET} --kubelet-preferred-address-types InternalIP`,
  );
  await admin.until("kubectl get --raw /readyz");

  const flags = `--kubeconfig ${KUBECONFIG} --leader-elect=false`;
  await admin.start("kube-controller-manager", `kube-controller-manager ${flags} --root-ca-file ${CA_FILE}`);
  await admin.start("kube-scheduler", `kube-scheduler ${flags}`);
}

/** Builds the image of the installed release, and gives it to the cluster, as a push to the registry would. */
export async function publishImage(host: Host): Promise<void> {
  await buildImage(host);
  await host.root.run(`
    image=${REPOSITORY}:$(readlink ${RELEASE} | cut --delimiter - --fields 2-)
    docker tag touchmark $image
    docker save $image | ${CTR} images import -`);
}

async function startNode(host: Host, admin: Shell): Promise<void> {
  await admin.write("containerd.toml", CONTAINERD_CONFIG);
  await admin.write(POD_NETWORK_FILE, JSON.stringify(POD_NETWORK));
  await admin.write("kubelet.json", JSON.stringify(kubeletConfig(host)));
  await admin.run("sysctl --write net.ipv4.ip_forward=1 net.bridge.bridge-nf-call-iptables=1");

  await admin.start("containerd", "containerd --config containerd.toml");
  await admin.until(`${CTR} version`);
  await admin.run(`docker save ${PAUSE_IMAGE} | ${CTR} images import -`);
  await publishImage(host);

  await admin.start(
    "kubelet",
    `kubelet --kubeconfig ${KUBECONFIG} --config kubelet.json --node-ip ${host.address}`,
  );
  await admin.start(
    "kube-proxy",
    `kube-proxy --kubeconfig ${KUBECONFIG} --cluster-cidr ${POD_SUBNET} --conntrack-max-per-core 0 --oom-score-adj 0`,
  );
}

/** Pods resolve the site's hosts, and the cluster's host resolves Services such as acme.mint.svc. */
async function startNameServer({ address }: Host, admin: Shell): Promise<void> {
  const corefile = `
    .:53 {
      bind ${address}
      kubernetes cluster.local {
        kubeconfig ${KUBECONFIG} test
      }
      hosts /etc/hosts {
        fallthrough cluster.local
      }
    }`;
  await admin.write("Corefile", corefile);
  await admin.start("coredns", "coredns -conf Corefile");
  await admin.run("cat > /etc/resolv.conf", `nameserver ${address}\nsearch cluster.local\noptions ndots:5\n`);
}

/** Starts the cluster with the image of the installed release. */
export async function startCluster(site: Site, host: Host): Promise<void> {
  const programs = await kubernetesPrograms();
  await host.root.run(`
    mkdir ${DIRECTORY}
    ln -s ${programs}/bin/{kube*,helm,etcd,coredns,traefik} /usr/local/bin`);
  const admin = host.root.in(DIRECTORY).with({ KUBECONFIG });

  // Docker only builds the image. Its firewall rules would drop the pods' packets.
  await startDocker(host, [PAUSE_IMAGE], "--iptables=false");

  await startControlPlane(site, host, admin);
  await startNode(host, admin);
  await startNameServer(host, admin);
  await admin.start(
    "traefik",
    "traefik --providers.kubernetesingress --global.checknewversion=false \
      --entrypoints.https.address=:443 --entrypoints.https.http.tls=true",
  );

  const volumes = Array.from({ length: VOLUMES }, (_, at) => `volume-${at}`);
  const items = [...CLUSTER_OBJECTS, ...volumes.map(volume)];
  await admin.in("/srv").run(`mkdir ${volumes.join(" ")}`);
  await admin.write("objects.json", JSON.stringify({ apiVersion: "v1", kind: "List", items }));
  // On a busy computer, the API server's first answer can take longer than kubectl waits.
  await admin.until("kubectl apply --filename objects.json");
  await admin.until(`kubectl wait node ${host.name} --for condition=Ready`);
  await admin.start("events", "kubectl get events --watch");
}

/** Lets a user of the cluster's host run the guide's commands in the home directory. */
export async function grantAccess(user: Shell): Promise<void> {
  await user.run(`
    mkdir .kube
    sudo install -o $USER -m 600 ${KUBECONFIG} .kube/config
    ln -s ${RELEASE}/deploy .`);
}

/** Adds a network plug-in that delays the packets of each new pod. */
export async function delayPods(host: Host): Promise<void> {
  const plugin = `#!/bin/sh -e
    request=$(cat)
    case $CNI_COMMAND in
      VERSION) echo '{"cniVersion": "1.0.0", "supportedVersions": ["1.0.0"]}' ;;
      ADD) nsenter --net="$CNI_NETNS" ${await installLinkDelay(host)} >&2; echo "$request" | jq .prevResult ;;
    esac`;
  await host.root.write("/usr/lib/cni/delay", plugin, "755");

  const plugins = [...POD_NETWORK.plugins, { type: "delay" }];
  await host.root.run(`cat > ${POD_NETWORK_FILE}`, JSON.stringify({ ...POD_NETWORK, plugins }));
}

/** Does the work of a load balancer's controller: the site reaches the Services at the address. */
export async function assignAddress(
  user: Shell,
  services: readonly string[],
  address: string,
): Promise<void> {
  const status = JSON.stringify({ status: { loadBalancer: { ingress: [{ ip: address }] } } });
  await user.run(`
    sudo ip address replace ${address}/32 dev eth0
    kubectl patch service ${services.join(" ")} --subresource status --patch '${status}'`);
}

/** Gives an imported image a second tag, as a push to the registry would. */
export async function tagImage({ root }: Host, tag: string): Promise<void> {
  await root.run(`${CTR} images tag ${REPOSITORY}:$VERSION ${REPOSITORY}:${tag}`);
}

/** Stores a certificate for the host names in the Secret `secret`, which may exist already. */
export async function storeCertificate(
  site: Site,
  user: Shell,
  secret: string,
  names: readonly string[],
): Promise<void> {
  await site.authority.issue(names, user);
  await user.run(`
    kubectl create secret tls ${secret} --cert fullchain.pem --key privkey.pem --dry-run=client --output json |
      kubectl apply --filename -`);
}

/** Waits until the release's pod has its current values, and is ready. */
export async function untilRolledOut(user: Shell, release: string): Promise<void> {
  await user.until(`kubectl rollout status statefulset/${release} --timeout 60s`);
}

/** Waits until a probe of the release's node, such as `/consensus`, succeeds. */
export async function untilProbe(user: Shell, release: string, path: string): Promise<void> {
  await user.until(
    `curl --silent --show-error --fail-with-body --max-time 30 http://${release}-headless.${NAMESPACE}.svc:7703${path}`,
  );
}
