"""Certificates, and the properties with which nodes and clients use them."""
import pathlib
import subprocess

USER, PASSWORD = "ann", "secret"
LOGIN_MODULE = "org.apache.kafka.common.security.scram.ScramLoginModule required"
AUTHORIZER = "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer"
# The load generator's own client has the first, and `cluster init` enables the second.
GENERATOR_MECHANISM, MECHANISM = "SCRAM-SHA-256", "SCRAM-SHA-512"
FORMAT_OPTIONS = [
    word for name in (GENERATOR_MECHANISM, MECHANISM) for word in ("--add-scram", f"{name}=[name={USER},password={PASSWORD}]")]


def create_certificate(work: pathlib.Path) -> None:
    _run(work, "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost -addext subjectAltName=IP:127.0.0.1"
               " -keyout key -out certificate && cat key certificate > store"
               " && openssl x509 -in certificate -outform DER -out certificate.der")


def create_authority(work: pathlib.Path) -> None:
    """A CA and a node's certificate like those of `cluster init`. The nodes are on one host, so they share it."""
    _run(work, "openssl req -x509 -newkey rsa:3072 -nodes -subj '/CN=Kafka cluster benchmark' -keyout ca.key -out ca.pem"
               " && openssl req -x509 -newkey rsa:2048 -nodes -subj '/OU=Kafka node/CN=127.0.0.1' -CA ca.pem -CAkey ca.key"
               " -addext subjectAltName=IP:127.0.0.1 -addext basicConstraints=CA:FALSE -addext extendedKeyUsage=serverAuth,clientAuth"
               " -keyout key -out certificate && cat key certificate > node.pem")


def beside_plaintext(work: pathlib.Path) -> list[str]:
    """For the listeners SSL and SASL_PLAINTEXT."""
    return [f"ssl.keystore.location={work}/store", "ssl.keystore.type=PEM", f"sasl.enabled.mechanisms={GENERATOR_MECHANISM}", AUTHORIZER,
            f"listener.name.sasl_plaintext.scram-sha-256.sasl.jaas.config={LOGIN_MODULE};", "allow.everyone.if.no.acl.found=true"]


def everywhere(work: pathlib.Path) -> list[str]:
    """What `cluster init` writes. The harness, which sets the topics up, is the administrator and has a PLAINTEXT listener."""
    return [
        "listener.security.protocol.map=CLIENT:SASL_SSL,CONTROLLER:SSL,NODE:SSL,PLAINTEXT:PLAINTEXT", "inter.broker.listener.name=NODE",
        "ssl.keystore.type=PEM", f"ssl.keystore.location={work}/node.pem", *_trusting(work),
        "listener.name.controller.ssl.client.auth=required", "listener.name.node.ssl.client.auth=required",
        *(f"listener.name.{name}.ssl.principal.mapping.rules=RULE:^CN=[^,]+,OU=Kafka node$/node/,DEFAULT"
          for name in ("controller", "node")),
        f"sasl.enabled.mechanisms={MECHANISM}", f"listener.name.client.scram-sha-512.sasl.jaas.config={LOGIN_MODULE};",
        AUTHORIZER, "super.users=User:node;User:ANONYMOUS"]


def of_librdkafka(work: pathlib.Path) -> list[str]:
    return ["security.protocol=SASL_SSL", f"sasl.mechanism={MECHANISM}", f"sasl.username={USER}", f"sasl.password={PASSWORD}",
            f"ssl.ca.location={work}/ca.pem"]


def of_java(work: pathlib.Path) -> list[str]:
    login = f'{LOGIN_MODULE} username="{USER}" password="{PASSWORD}";'
    return ["security.protocol=SASL_SSL", f"sasl.mechanism={MECHANISM}", f"sasl.jaas.config={login}", *_trusting(work)]


def _trusting(work: pathlib.Path) -> list[str]:
    return [f"ssl.truststore.location={work}/ca.pem", "ssl.truststore.type=PEM"]


def _run(work: pathlib.Path, commands: str) -> None:
    subprocess.run(commands, shell=True, cwd=work, check=True, capture_output=True)
