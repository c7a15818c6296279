"""A Kubernetes of one node, for tests/proofs/kubernetes. Only for process 1 of network, mount, pid and uts namespaces of its own."""
import json
import os
import pathlib
import secrets
import subprocess
import time

from containers import run

TESTS = pathlib.Path(__file__).resolve().parents[2]
PROGRAMS = {"kubernetes-server": "kube-apiserver", "kubernetes-node": "kubelet", "kubernetes-client": "kubectl", "kubernetes-helm": "helm",
            "etcd": "etcd", "coredns": "coredns", "seaweedfs": "weed"}
# The node's address. The network "outside" reaches it and 198.51.100.0/24, which is for load balancers, but no pod and no Service.
NODE = "192.0.2.1"
SOCKET = "/run/containerd/containerd.sock"

# The kubelet would set the three kernel parameters, and write to these directories, for the whole machine.
ISOLATION = f"""
    hostname node
    for directory in /run /var/log /var/lib /usr/libexec; do mount -t tmpfs tmpfs $directory; done
    mount --bind /proc/sys/net /proc/sys/net; mount --rbind /proc/sys /proc/sys; mount -o remount,bind,ro /proc/sys
    for path in $(findmnt -Rnlo TARGET /sys); do mount -o remount,bind,ro $path; done
    replace() {{ echo "$2" > /run/${{1##*/}}; mount --bind /run/${{1##*/}} $1; }}
    replace /proc/sys/kernel/panic 10; replace /proc/sys/kernel/panic_on_oops 1; replace /proc/sys/vm/overcommit_memory 1
    replace /etc/resolv.conf "nameserver {NODE}
search cluster.local"
    replace /etc/hosts "127.0.0.1 localhost node"
    mount --make-rshared /
    ip link set lo up; ip netns add outside; ip link add eth0 up type veth peer name eth0 netns outside
    ip address add {NODE}/24 dev eth0; ip route add default dev eth0
    ip -n outside address add 192.0.2.2/24 dev eth0; ip -n outside link set eth0 up; ip -n outside route add 198.51.100.0/24 via {NODE}
    openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=kubernetes -keyout api.key -out api.crt \
      -addext subjectAltName=IP:{NODE},DNS:kubernetes.default.svc"""

# Without cgroups, which belong to the machine: requests and limits are not enforced.
CONTAINERD = """
    version = 2
    root = "{work}/containerd"
    disabled_plugins = ["io.containerd.internal.v1.opt"]
    [plugins."io.containerd.grpc.v1.cri"]
    sandbox_image = "localhost/pause:latest"
    disable_cgroup = true
    disable_apparmor = true
    restrict_oom_score_adj = true
    cni = {{ bin_dir = "/usr/lib/cni", conf_dir = "{work}/cni" }}
    [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
    runtime_type = "io.containerd.runc.v2"
    options = {{ BinaryName = "{work}/runc" }}"""

CONTROLLERS = ("statefulset,disruption,persistentvolume-binder,pvc-protection,pv-protection,job,cronjob,ttl-after-finished,endpointslice,"
               "garbagecollector,namespace,serviceaccount,root-ca-cert-publisher")


def install_programs():
    folders = [os.path.dirname(run("bash", TESTS / "runner/conda-program", *program)) for program in PROGRAMS.items()]
    os.environ["PATH"] = os.pathsep.join([os.environ["PATH"], *folders])


def wait_for(what, condition, seconds=300):
    deadline = time.monotonic() + seconds
    while not (result := condition()):
        assert time.monotonic() < deadline, f"waited in vain for {what}"
        time.sleep(1)
    return result


def attempt(*command, **options):
    """Whether a command has succeeded, and all that it has written."""
    done = subprocess.run([str(word) for word in command], text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, **options)
    return done.returncode == 0, done.stdout


def apply(kind, name, version="v1", **fields):
    run("kubectl", "apply", "-f", "-", input=json.dumps({"apiVersion": version, "kind": kind, "metadata": {"name": name}, **fields}))


def launch(*command, **options):
    with open(f"{command[0]}.log", "w") as log:
        return subprocess.Popen([str(word) for word in command], stdin=subprocess.DEVNULL, stdout=log, stderr=log, **options)


def write(name, content):
    path = pathlib.Path(name)
    path.parent.mkdir(exist_ok=True)
    path.write_text(content if isinstance(content, str) else json.dumps(content))
    return path.resolve()


def start(work, archives):
    """Leaves kubectl and helm in the namespace shop, which admits only restricted pods. Files and logs go to the directory."""
    os.chdir(work)
    run("sh", "-ec", ISOLATION)
    for name in [name for name in os.environ if name.lower().endswith("_proxy")]:
        del os.environ[name]
    os.environ.update(KUBECONFIG=f"{work}/kubeconfig", KUBECACHEDIR=f"{work}/cache", HELM_CACHE_HOME=f"{work}/cache")
    start_control_plane(work)
    start_node(work, archives)
    run("kubectl", "create", "namespace", "shop")
    run("kubectl", "label", "namespace", "shop", "pod-security.kubernetes.io/enforce=restricted")
    volumes = [work / f"volume-{number}" for number in range(12)]
    for volume in volumes:
        volume.mkdir()
        apply("PersistentVolume", volume.name, spec={
            "capacity": {"storage": "10Gi"}, "accessModes": ["ReadWriteOnce"], "local": {"path": str(volume)},
            "nodeAffinity": {"required": {"nodeSelectorTerms": [
                {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "Exists"}]}]}}})


def start_control_plane(work):
    token = secrets.token_hex()
    write("tokens", f"{token},admin,admin,system:masters\n")
    write("kubeconfig", {
        "apiVersion": "v1", "kind": "Config", "current-context": "proof", "users": [{"name": "admin", "user": {"token": token}}],
        "clusters": [{"name": "proof", "cluster": {"server": f"https://{NODE}:6443", "certificate-authority": f"{work}/api.crt"}}],
        "contexts": [{"name": "proof", "context": {"cluster": "proof", "user": "admin", "namespace": "shop"}}]}).chmod(0o600)
    launch("etcd", "--data-dir=/run/etcd")
    launch("kube-apiserver", "--etcd-servers=http://127.0.0.1:2379", f"--advertise-address={NODE}", "--token-auth-file=tokens",
           "--tls-cert-file=api.crt", "--tls-private-key-file=api.key", "--authorization-mode=RBAC",
           "--service-cluster-ip-range=10.96.0.0/16", "--service-account-issuer=https://kubernetes.default.svc",
           "--service-account-key-file=api.key", "--service-account-signing-key-file=api.key")
    wait_for("the API server", lambda: attempt("kubectl", "get", "--raw=/readyz")[0])
    alone = ["--kubeconfig=kubeconfig", "--leader-elect=false", "--secure-port=0"]
    launch("kube-controller-manager", *alone, f"--controllers={CONTROLLERS}", "--root-ca-file=api.crt")
    launch("kube-scheduler", *alone)
    # As kubeadm sets it up, with records that are cached for 30 seconds.
    write("Corefile", ".:53 {\n kubernetes cluster.local {\n kubeconfig kubeconfig proof\n ttl 30\n }\n cache 30\n}\n")
    launch("coredns")


def start_node(work, archives):
    write("runc", '#!/bin/sh\nexec runc --rootless=true "$@"\n').chmod(0o755)
    write("cni/pods.conflist", {"cniVersion": "0.4.0", "name": "pods", "plugins": [{
        "type": "bridge", "isDefaultGateway": True, "hairpinMode": True, "ipam": {"type": "host-local", "subnet": "10.244.0.0/24"}}]})
    launch("containerd", "--config", write("containerd.toml", CONTAINERD.format(work=work)))
    wait_for("containerd", lambda: attempt("ctr", "version")[0])
    for archive in archives:
        run("ctr", "-n", "k8s.io", "images", "import", archive)
    launch("kubelet", "--kubeconfig=kubeconfig", f"--node-ip={NODE}", "--node-labels=topology.kubernetes.io/zone=north", "--config", write(
        "kubelet.json", {
            "apiVersion": "kubelet.config.k8s.io/v1beta1", "kind": "KubeletConfiguration", "containerRuntimeEndpoint": f"unix://{SOCKET}",
            "featureGates": {"KubeletInUserNamespace": True}, "cgroupsPerQOS": False, "enforceNodeAllocatable": [], "failSwapOn": False,
            "oomScoreAdj": 0, "makeIPTablesUtilChains": False, "localStorageCapacityIsolation": False, "resolvConf": "",
            "clusterDNS": [NODE], "clusterDomain": "cluster.local", "syncFrequency": "10s", "imageGCHighThresholdPercent": 100,
            "evictionHard": {"memory.available": "1Mi"}, "authorization": {"mode": "AlwaysAllow"},
            "authentication": {"anonymous": {"enabled": True}, "webhook": {"enabled": False}}}))
    wait_for("the node", lambda: " Ready " in attempt("kubectl", "get", "nodes")[1])
    # No controller of nodes runs, which would do this.
    run("kubectl", "taint", "node", "node", "node.kubernetes.io/not-ready-")
    launch("kube-proxy", "--kubeconfig=kubeconfig", "--cluster-cidr=10.244.0.0/24", "--conntrack-max-per-core=0", "--oom-score-adj=0")
