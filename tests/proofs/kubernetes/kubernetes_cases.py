"""The cases of tests/proofs/kubernetes. Each goes on with the release as the one before has left it."""
import base64
import contextlib
import json
import os
import pathlib
import re
import secrets
import ssl

from containers import run
from kubernetes_cluster import NODE, apply, attempt, launch, wait_for, write
from kubernetes_load import load

DEPLOY = pathlib.Path(__file__).resolve().parents[3] / "src/KafkaCompatBroker.Host/deploy"
CHART = DEPLOY / "helm"
EARLIER_CHART = pathlib.Path(os.environ.get("EARLIER_BROKER_HOME", DEPLOY.parent)).resolve() / "deploy/helm"
IMAGE = "localhost/kafka-compat-broker"
SERVICE = "kafka.shop.svc"


def get(*what):
    return json.loads(run("kubectl", "get", *what, "-o", "json"))


def secret(name):
    return {key: base64.b64decode(value).decode() for key, value in get("secret", name)["data"].items()}


def put_secret(name, **values):
    apply("Secret", name, stringData=values)


def admin(*arguments, pod="kafka-0", **options):
    return run("kubectl", "exec", "-i", pod, "--", "kafka-admin", *arguments, timeout=300, **{"input": "", **options})


def pods():
    return {pod["metadata"]["name"]: pod["metadata"]["uid"] for pod in get("pods", "-l", "app.kubernetes.io/instance=kafka")["items"]}


def rolled_out(name="kafka"):
    # Sooner than a pod gives up waiting in its preStop hook.
    run("kubectl", "rollout", "status", "statefulset", name, "--timeout=290s")


def try_values(release="kafka", chart=CHART, **values):
    return attempt("helm", "upgrade", "--install", release, chart, "--reset-then-reuse-values", "-f", "-", input=json.dumps(values))


def set_values(release="kafka", **values):
    is_done, output = try_values(release, **values)
    assert is_done, output
    rolled_out(release)


def stop_pods():
    run("kubectl", "delete", "statefulset", "kafka", "--cascade=orphan")
    run("kubectl", "delete", "pods", "-l", "app.kubernetes.io/instance=kafka", "--grace-period=5", timeout=120)


def restart_with(**values):
    """Restarts all pods at once, which is quicker."""
    stop_pods()
    set_values(**values)


def assert_refused(reason, result):
    assert not result[0] and reason in result[1], result


def client(user="admin", servers=f"{SERVICE}:9092"):
    return {"bootstrap.servers": servers, "security.protocol": "SASL_SSL", "sasl.mechanism": "PLAIN", "sasl.username": user,
            "sasl.password": secret("kafka-passwords").get(user), "ssl.ca.location": str(write("ca.crt", secret("kafka-tls")["ca.crt"]))}


def kcat(properties, *arguments, network=(), **options):
    file = write("kcat.properties", "".join(f"{name}={value}\n" for name, value in properties.items()))
    return attempt(*network, "kcat", *arguments, "-F", file, timeout=90, **options)


def https(url, user=None, *options):
    """The status and the body."""
    login = f"user={user}:{secret('kafka-passwords')[user]}" if user else ""
    body = run("curl", "-sS", "--cacert", client()["ssl.ca.location"], "-K", "-", "-w", "%{http_code}", *options, url, input=login)
    return int(body[-3:]), body[:-3]


def under_load(topic):
    admin("topics", "--create", "--topic", topic, "--partitions", 6)
    return load(client(), topic)


def install():
    """With no value but the image, nothing is open, and no password can be read outside its Secret."""
    set_values(chart=EARLIER_CHART, image=f"{IMAGE}:old")
    assert len(re.findall(r"^\d +- +up +yes", admin("nodes"), re.MULTILINE)) == 3
    assert "LeaderId" in admin("metadata-quorum", "describe", "--status")
    assert "3 brokers" in kcat(client(), "-L")[1]
    assert_refused("Authentication failed", kcat({**client(), "sasl.password": "wrong"}, "-L", "-m", 3))
    for port in (9091, 9092, 9093):
        for protocol in ("PLAINTEXT", "SSL"):
            anonymous = {**client(servers=f"kafka-0.kafka-nodes.shop.svc:{port}"), "security.protocol": protocol}
            assert not kcat(anonymous, "-L", "-m", 2)[0]
    assert [https(f"https://{SERVICE}:9404/metrics", user)[0] for user in (None, "admin")] == [401, 200]
    assert get("service", "kafka")["spec"]["sessionAffinity"] == "ClientIP"
    visible = run("sh", "-ec", "kubectl get configmaps,pods,statefulsets -o yaml; kubectl logs kafka-0; ps -efww")
    assert not any(password in visible for password in secret("kafka-passwords").values())


def upgrade():
    generated, before = [secret(f"kafka-{name}") for name in ("passwords", "tls", "authority")], pods()
    with under_load("upgrade"):
        set_values(image=f"{IMAGE}:new", properties={"log.retention.ms": 864000000})
    assert not set(before.values()) & set(pods().values())
    assert generated == [secret(f"kafka-{name}") for name in ("passwords", "tls", "authority")]
    assert "log.retention.ms=864000000 " in admin("configs", "--describe", "--all", "--broker", 0)


def refusals():
    before = pods()
    assert_refused("num.partitions", try_values(properties={"num.partitions": "many"}))
    assert_refused("the name cannot change", try_values(nameOverride="other"))
    assert "=many" not in get("configmap", "kafka-config")["data"]["server.properties"]
    set_values(refuseScaleDown=True)
    scale_to = ("kubectl", "scale", "statefulset", "kafka", "--dry-run=server", "--replicas")
    wait_for("the policy", lambda: "with helm upgrade" in attempt(*scale_to, 2)[1])
    assert_refused("with helm upgrade", attempt(*scale_to, 0))
    run(*scale_to, 4)
    assert pods() == before


def scale():
    before = pods()
    admin("configs", "--alter", "--broker-defaults", "--add-config", "balance.settle.ms=0,balance.disk.percent=100")
    with under_load("scale"):
        set_values(replicas=4)
        wait_for("its share", lambda: re.search(r"^3 +\S+ +up +no +[1-9].*nothing moves", admin("nodes"), re.MULTILINE | re.DOTALL))
        revision = json.loads(run("helm", "status", "kafka", "-o", "json"))["version"]
        assert_refused("kafka-admin nodes decommission 3", attempt("helm", "rollback", "kafka"))
        run("helm", "rollback", "kafka", revision)
        assert_refused("kafka-admin nodes decommission 3", try_values(replicas=3))
        assert_refused("would leave out a voter", try_values(replicas=2))
        assert_refused("controllers cannot change", try_values(controllers=1))
        assert "kafka-3" in pods()
        admin("nodes", "decommission", 3)
        set_values(replicas=3)
        wait_for("its removal", lambda: "kafka-3" not in pods() and not re.search("^3 ", admin("nodes"), re.MULTILINE))
    assert pods() == before


def eviction():
    def evict(pod):
        return attempt("kubectl", "create", "--raw", f"/api/v1/namespaces/shop/pods/{pod}/eviction", "-f", "-",
                       input=json.dumps({"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": pod}}))

    before = pods()
    with under_load("eviction"):
        wait_for("an eviction", lambda: evict("kafka-1")[0])
        assert_refused("disruption budget", evict("kafka-2"))
        wait_for("a new pod", lambda: pods().get("kafka-1", before["kafka-1"]) != before["kafka-1"])
        run("kubectl", "wait", "--for=condition=Ready", "pod/kafka-1", "--timeout=290s")


def exchange_outside(servers, topic):
    """A user without rights, and then with them, from a network that reaches no pod."""
    outside, shop = ("ip", "netns", "exec", "outside"), {**client("shop", servers), "ssl.endpoint.identification.algorithm": "https"}
    admin("topics", "--create", "--topic", topic, "--partitions", 6)
    wait_for("a certificate with the new names", lambda: all(
        kcat({**shop, "bootstrap.servers": server}, "-L", network=outside)[0] for server in servers.split(",")))
    assert_refused("authorization failed", kcat(shop, "-P", "-t", topic, network=outside, input="x"))
    admin("acls", "--add", "--allow-principal", "User:shop", "--producer", "--consumer", "--topic", topic, "--group", topic)
    for partition in range(6):
        wait_for("a write", lambda: kcat(shop, "-P", "-t", topic, "-p", partition, network=outside, input=str(partition))[0])
    read = kcat(shop, "-q", "-G", topic, "-X", "auto.offset.reset=earliest", "-e", topic, network=outside)[1]
    assert sorted(read.split()) == list("012345"), read


def node_port():
    restart_with(external={"type": "NodePort", "host": NODE}, auth={"users": ["shop"]})
    exchange_outside(",".join(f"{NODE}:{30090 + number}" for number in range(3)), "node-port")


def load_balancer():
    """Gives each Service the address that a cloud would, which kube-proxy then serves."""
    restart_with(external={"type": "LoadBalancer", "host": "198.51.100.1{id}"}, auth={"users": ["shop"]})
    for number in range(3):
        run("kubectl", "patch", "service", f"kafka-{number}-external", "--subresource=status", "-p",
            json.dumps({"status": {"loadBalancer": {"ingress": [{"ip": f"198.51.100.1{number}"}]}}}))
    exchange_outside(",".join(f"198.51.100.1{number}:9094" for number in range(3)), "load-balancer")


def racks_and_registry():
    restart_with(rackLabel="topology.kubernetes.io/zone", registry={"enabled": True})
    assert len(re.findall(r"^\d +north ", admin("nodes"), re.MULTILINE)) == 3
    versions = f"https://{SERVICE}:8081/subjects/orders-value/versions"
    schema = ["-H", "Content-Type: application/json", "-d", json.dumps({"schema": '"string"'})]
    # kube-proxy routes to pods a moment after they are ready.
    wait_for("the service's route", lambda: attempt("curl", "-s", "--cacert", client()["ssl.ca.location"], versions)[0])
    assert https(versions, None, *schema)[0] == 401
    assert json.loads(https(versions, "admin", *schema)[1])["id"] == 1
    for pod in pods():
        assert https(versions.replace(SERVICE, f"{pod}.kafka-nodes.shop.svc"), "admin") == (200, "[1]")


def service_monitor():
    """No operator runs: the kind is defined without a schema, and the scrape that the object describes is made here."""
    apply("CustomResourceDefinition", "servicemonitors.monitoring.coreos.com", "apiextensions.k8s.io/v1", spec={
        "group": "monitoring.coreos.com", "scope": "Namespaced", "names": {"plural": "servicemonitors", "kind": "ServiceMonitor"},
        "versions": [{"name": "v1", "served": True, "storage": True,
                      "schema": {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}}]})
    wait_for("the kind", lambda: attempt("kubectl", "get", "servicemonitors")[0])
    restart_with(serviceMonitor={"enabled": True})
    monitor = get("servicemonitor", "kafka")["spec"]
    [endpoint] = monitor["endpoints"]
    user, password = (secret(source["name"])[source["key"]] for source in map(endpoint["basicAuth"].get, ("username", "password")))
    assert password == secret("kafka-passwords")[user]
    [targets] = get("endpointslices", "-l", ",".join(map("=".join, monitor["selector"]["matchLabels"].items())))["items"]
    [port] = [each["port"] for each in targets["ports"] if each["name"] == endpoint["port"]]
    name = f"{endpoint['tlsConfig']['serverName']}:{port}"
    scrapes = [https(f"https://{name}/metrics", user, "--resolve", f"{name}:{each['addresses'][0]}") for each in targets["endpoints"]]
    assert [(status, "kafka_server_" in body) for status, body in scrapes] == [(200, True)] * 3


@contextlib.contextmanager
def object_store():
    """SeaweedFS on the node, with its keys in the Secret "store". Gives its address."""
    keys = {"AWS_ACCESS_KEY_ID": "proof", "AWS_SECRET_ACCESS_KEY": secrets.token_hex(), "AWS_EC2_METADATA_DISABLED": "true"}
    put_secret("store", **keys)
    os.makedirs("objects", exist_ok=True)
    server = launch("weed", "server", "-s3", "-dir=objects", f"-ip={NODE}", "-master.telemetry=false", "-master.peers=none",
                    "-master.volumeSizeLimitMB=1024", "-volume.max=64", "-filer.localSocket=/run/filer.sock",
                    "-s3.localSocket=/run/s3.sock", env={**os.environ, **keys, "TMPDIR": "/run"})
    try:
        for bucket in ("segments", "backups"):
            wait_for("a bucket", lambda: attempt(
                "curl", "-sf", "-X", "PUT", "--aws-sigv4", "aws:amz:us-east-1:s3", "-H", "x-amz-content-sha256: UNSIGNED-PAYLOAD",
                "-K", "-", f"http://{NODE}:8333/{bucket}", input=f"user=proof:{keys['AWS_SECRET_ACCESS_KEY']}")[0])
        yield f"http://{NODE}:8333"
    finally:
        server.kill()


def backup_and_tiering():
    def offset(time):
        return int(admin("get-offsets", "--topic", "tiered", "--time", time).split(":")[-1])

    records = "".join(f"{number:01000}\n" for number in range(4000))
    with object_store() as endpoint:
        restart_with(tiering={"bucket": "segments", "endpoint": endpoint}, environmentSecret="store",
                   backup={"to": "s3://backups/kafka", "endpoint": endpoint, "environmentSecret": "store"},
                   properties={"log.retention.check.interval.ms": 1000, "remote.log.manager.task.interval.ms": 1000})
        admin("topics", "--create", "--topic", "tiered", "--config", "remote.storage.enable=true", "--config", "local.retention.ms=1",
              "--config", "segment.bytes=1048576")
        assert kcat(client(), "-P", "-t", "tiered", input=records)[0]
        wait_for("records that are only in the store", lambda: offset("earliest-local") > 0)
        run("kubectl", "create", "job", "backup-now", "--from=cronjob/kafka-backup")
        run("kubectl", "wait", "--for=condition=Complete", "job/backup-now", "--timeout=290s")
        admin("restore", "--from", "s3://backups/kafka", "--store-config", "/mnt/shared/config/backup.properties",
              "--topics", "tiered", "--as", "restored")
        for topic in ("tiered", "restored"):
            assert kcat(client(), "-q", "-C", "-t", topic, "-e")[1] == records


def own_secrets():
    """One pod with Secrets in cert-manager's form. A renewal needs no restart; a password that is missing or unusable is named."""
    def issue():
        run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/", "-CA", "own-ca.crt",
            "-CAkey", "own-ca.key", "-addext", "basicConstraints=CA:FALSE", "-keyout", "own.key", "-out", "own.crt",
            "-addext", "subjectAltName=critical,DNS:own.shop.svc,DNS:*.own-nodes.shop.svc")
        certificate = run("cat", "own.crt")
        put_secret("own-certificate", **{"tls.crt": certificate, "tls.key": run("openssl", "ec", "-in", "own.key"),
                                         "ca.crt": run("cat", "own-ca.crt")})
        return certificate

    run("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=issuer", "-keyout", "own-ca.key", "-out", "own-ca.crt")
    issue()
    put_secret("own-users", node="node")
    assert try_values("own", image=f"{IMAGE}:new", replicas=1, controllers=1, auth={"existingSecret": "own-users"},
                      tls={"existingSecret": "own-certificate"})[0]
    wait_for("the missing key", lambda: "has none for admin" in attempt("kubectl", "logs", "own-0")[1])
    put_secret("own-users", node="node", admin="with a line break\n")
    wait_for("the refusal", lambda: "The password of admin" in attempt("kubectl", "logs", "own-0")[1])
    put_secret("own-users", node="node", admin="a $pecial; pass=word")
    rolled_out("own")
    restarts = get("pod", "own-0")["status"]["containerStatuses"][0]["restartCount"]
    renewed = issue()
    for port in (9091, 9092, 9093, 9404):
        wait_for("the renewal", lambda: ssl.get_server_certificate(("own-0.own-nodes.shop.svc", port)).strip() == renewed)
    admin("topics", "--create", "--topic", "t", pod="own-0")
    assert get("pod", "own-0")["status"]["containerStatuses"][0]["restartCount"] == restarts
    run("helm", "uninstall", "own")


def one_pod():
    """A release with a name of its own keeps a changed password, and grows."""
    def change(**values):
        is_done, output = try_values("small", **values)
        assert is_done, output
        rolled_out("small-kafka")

    def tool(*arguments, **options):
        return admin(*arguments, pod="small-kafka-0", **options)

    change(image=f"{IMAGE}:new", nameOverride="kafka", replicas=1, controllers=1, auth={"users": ["shop"]}, podLabels={"team": "shop"},
           volumes=[{"name": "more", "emptyDir": {}}], volumeMounts=[{"name": "more", "mountPath": "/mnt/more"}])
    tool("topics", "--create", "--topic", "single")
    run("helm", "rollback", "small", 1)
    run("kubectl", "patch", "secret", "small-kafka-passwords", "-p", json.dumps({"stringData": {"shop": "changed"}}))
    change()
    assert_refused("shop would get an earlier password", attempt("helm", "rollback", "small", 1))
    run("helm", "rollback", "small", 3)
    change(replicas=3)
    assert secret("small-kafka-passwords")["shop"] == "changed"
    assert "min.insync.replicas=2 " in tool("configs", "--describe", "--broker-defaults")
    tool("console-producer", "--topic", "single", "--sync", input="x\n")
    assert tool("get-offsets", "--topic", "single") == "single:0:1"
    stop = ("kubectl", "delete", "-l", "app.kubernetes.io/instance=small")
    run(*stop, "statefulsets", "--cascade=orphan")
    run(*stop, "pods", "--grace-period=5", timeout=120)
    run("helm", "uninstall", "small")


def reinstall():
    """Volumes, passwords and the authority outlive the release."""
    before = client()
    assert kcat(before, "-P", "-t", "kept", input="kept")[0]
    values = json.loads(run("helm", "get", "values", "kafka", "-o", "json"))
    stop_pods()
    run("helm", "uninstall", "kafka")
    assert_refused("controllers cannot change", try_values(**values, controllers=1))
    set_values(**values)
    # The Service has a new address, which DNS may not give yet.
    wait_for("the record", lambda: kcat(before, "-q", "-C", "-t", "kept", "-e")[1] == "kept\n")
    stop_pods()
    run("helm", "uninstall", "kafka")


def manifest():
    """kubernetes.yaml, with the commands at its top."""
    def tool(*arguments):
        return run("kubectl", "exec", "kafka-0", "--", "/opt/kafka/kafka-broker", *arguments, "--bootstrap-server=localhost:9092")

    # It has the names of the release, so it needs volumes of its own.
    run("kubectl", "delete", "persistentvolumeclaims", "-l", "app.kubernetes.io/instance=kafka")
    text = (DEPLOY / "kubernetes.yaml").read_text().replace("image: kafka-compat-broker", f"image: {IMAGE}:new")
    run("kubectl", "apply", "-f", "-", input=text)
    rolled_out()
    tool("topics", "--create", "--topic", "manifest", "--partitions", 6)
    with load({"bootstrap.servers": f"{SERVICE}:9092"}, "manifest"):
        for command in re.findall(r"^#   (kubectl [^&\n]*)", text, re.MULTILINE):
            run(*command.split(), timeout=300)
            rolled_out()
        wait_for("its removal", lambda: not re.search("^3 ", tool("nodes"), re.MULTILINE))


CASES = {case.__name__: case for case in (
    install, upgrade, refusals, scale, eviction, node_port, load_balancer, racks_and_registry, service_monitor, backup_and_tiering,
    own_secrets, one_pod, reinstall, manifest)}
