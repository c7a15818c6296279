"""What both the chains and the story do."""
import json
import subprocess
import time

ADMIN = '--bootstrap-server node1:9092 --command-config "$KAFKA_COMMAND_CONFIG"'
RESTART = "Restart the nodes one after the other"


def ask_doctor():
    found = subprocess.run(["bash", "-c", ". ./exported; kafka-broker doctor --json"], stdout=subprocess.PIPE, check=False)
    return json.loads(found.stdout)


def follow_checklist(operator):
    # A node that was just stopped may still be named, and this machine's disk may be nearly full.
    for _ in range(60):
        kinds = {finding["kind"] for finding in ask_doctor().get("findings", [{"kind": "error"}])}
        if kinds <= {"fullDisk"}:
            break
        time.sleep(1)
    if "fullDisk" not in kinds:
        operator.follow("Checklist for production")
