"""The proofs of tests/proofs/tiered for the files in deploy/."""
import json
import os
import pathlib
import re
import shutil

from containers import run
from tiered_nodes import TieredNode, kafkas_store, lines, seaweed_program
from watched_node import FIRST_PORT, WORK, get, start, until

HOST = pathlib.Path(__file__).resolve().parents[3] / "src/KafkaCompatBroker.Host"


def read_yaml(name):
    # Imported late, so that the other proofs run without it.
    import yaml
    return yaml.safe_load((HOST / "deploy" / name).read_text())


def alerts():
    """Prometheus raises each alert of tiered storage for its fault, and clears it afterwards. The rules' durations become seconds."""
    store = WORK / "alerts"
    node = TieredNode(10, *kafkas_store(store), "tier.garbage.interval.ms=500").up()
    rules = [rule for rule in read_yaml("alerts.yml")["groups"][0]["rules"] if re.search("_tier_|_remote", rule["expr"])]
    (WORK / "rules.yml").write_text(re.sub(r"\b\d+[mh]\b", "3s", json.dumps({"groups": [{"name": "tiering", "rules": rules}]})))
    (WORK / "prometheus.yml").write_text(json.dumps({
        "global": {"scrape_interval": "1s", "evaluation_interval": "1s"}, "rule_files": ["rules.yml"],
        "scrape_configs": [{"job_name": "kafka", "static_configs": [{"targets": [f"127.0.0.1:{node.http}"]}]}]}))
    prometheus = start("prometheus", f"--config.file={WORK}/prometheus.yml", f"--storage.tsdb.path={WORK}/prometheus",
                       f"--web.listen-address=127.0.0.1:{FIRST_PORT}")
    until("Prometheus scrapes", lambda: "kafka_tier" in get(FIRST_PORT, "/api/v1/query?query=kafka_tier_unowned_bytes")[1])
    unseen = {rule["alert"] for rule in rules}

    def expect(*names):
        def firing():
            active = json.loads(get(FIRST_PORT, "/api/v1/alerts")[1])["data"]["alerts"]
            return {alert["labels"]["alertname"] for alert in active if alert["state"] == "firing"}

        until(f"exactly these alerts fire: {names}", lambda: firing() == set(names))
        unseen.difference_update(names)

    node.create("alerts")
    node.produce("alerts", 0, 3000)
    node.await_tiered("alerts", 2000)
    expect()
    (store / ".unfinished").rmdir()
    (store / ".unfinished").touch()
    node.produce("alerts", 3000, 16_000)
    expect("KafkaTieringFails", "KafkaTieringBehind")
    (store / ".unfinished").unlink()
    expect()

    first = min(store.rglob("*.log"))
    first.rename(WORK / "missing")
    # kcat exits at the first error.
    consumer = start("sh", "-c", f"until kcat -C -e -q -b {node.address} -t alerts -o beginning > /dev/null; do sleep 0.2; done")
    expect("KafkaRemoteReadsFail")
    (WORK / "missing").rename(first)
    assert consumer.wait(120) == 0
    expect()

    foreign = shutil.copytree(first.parent, first.parent.with_name("foreign-0-" + "A" * 22))
    expect("KafkaUnownedObjects")
    shutil.rmtree(foreign)
    expect()
    assert not unseen, unseen
    prometheus.kill()
    node.stop()


def compose():
    """The services of compose-tiered.yaml as processes: the image's start script with its variables, and SeaweedFS with its command."""
    services, root = read_yaml("compose-tiered.yaml")["services"], WORK / "image"
    for directory in "opt", "var/lib/kafka/data", "objects":
        (root / directory).mkdir(parents=True)
    (root / "opt/kafka").symlink_to(pathlib.Path(os.environ["BROKER_HOME"]).resolve())
    shutil.copytree(HOST / "docker", root / "etc/kafka/docker")
    store = start(seaweed_program(), *services["s3"]["command"].replace("/data", f"{root}/objects").split(), "-ip=127.0.0.1",
                  "-ip.bind=127.0.0.1", f"-filer.localSocket={root}/f.sock", f"-s3.localSocket={root}/s.sock", log="compose-s3",
                  env={"TMPDIR": str(root), **services["s3"]["environment"]})
    variables = [f"{name}={value.replace('//s3:', '//127.0.0.1:')}" for name, value in services["kafka"]["environment"].items()]
    node = start(root / "etc/kafka/docker/run", *variables, "KAFKA_REMOTE_LOG_MANAGER_TASK_INTERVAL_MS=300",
                 "KAFKA_LOG_RETENTION_CHECK_INTERVAL_MS=300", "KAFKA_LOG_INITIAL_TASK_DELAY_MS=100", log="0-compose",
                 env={name: value for name, value in os.environ.items() if name in ("PATH", "DOTNET_ROOT", "AWS_EC2_METADATA_DISABLED")})

    def tool(arguments):
        return run(root / "opt/kafka/kafka-broker", *arguments.split(), "--bootstrap-server", "localhost:9092", "--topic", "events")

    tool("topics --create --config remote.storage.enable=true --config local.retention.bytes=1 --config segment.bytes=1048576")
    records = lines(0, 3500).decode()
    run("kcat", "-P", "-b", "localhost:9092", "-t", "events", "-X", "batch.num.messages=50", input=records)
    until("the first records are only remote", lambda: int(tool("get-offsets --time -4").rsplit(":", 1)[1]) >= 2000)
    assert run("kcat", "-C", "-e", "-q", "-b", "localhost:9092", "-t", "events", timeout=150) == records.strip()
    for process in node, store:
        process.kill()
