"""Certificates, and the properties with which nodes and clients use them."""
import pathlib
import subprocess

USER, PASSWORD = "ann", "secret"
BROKER_USER = "broker"
MECHANISM = "SCRAM-SHA-256"
LOGIN_MODULE = "org.apache.kafka.common.security.scram.ScramLoginModule required"
FORMAT_OPTIONS = [word for name in (USER, BROKER_USER) for word in ("--add-scram", f"{MECHANISM}=[name={name},password={PASSWORD}]")]


def create_certificate(work: pathlib.Path) -> None:
    subprocess.run("openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost -addext subjectAltName=IP:127.0.0.1"
                   " -keyout key -out certificate && cat key certificate > store"
                   " && openssl x509 -in certificate -outform DER -out certificate.der",
                   shell=True, cwd=work, check=True, capture_output=True)


def beside_plaintext(work: pathlib.Path) -> list[str]:
    """For the listeners SSL and SASL_PLAINTEXT."""
    return [*_of_nodes(work), f"listener.name.sasl_plaintext.scram-sha-256.sasl.jaas.config={LOGIN_MODULE};",
            "allow.everyone.if.no.acl.found=true"]


def everywhere(work: pathlib.Path) -> list[str]:
    """Clients and brokers use SASL_SSL, and controllers certificates. PLAINTEXT is left to the harness, which sets the topics up."""
    return [
        *_of_nodes(work), *_trusting(work), "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:SSL,SASL_SSL:SASL_SSL",
        "listener.name.controller.ssl.client.auth=required", "inter.broker.listener.name=SASL_SSL",
        f"sasl.mechanism.inter.broker.protocol={MECHANISM}", f"listener.name.sasl_ssl.scram-sha-256.sasl.jaas.config={_login(BROKER_USER)}",
        f"super.users=User:{BROKER_USER};User:CN=localhost;User:ANONYMOUS"]


def of_librdkafka(work: pathlib.Path) -> list[str]:
    return ["security.protocol=SASL_SSL", f"sasl.mechanism={MECHANISM}", f"sasl.username={USER}", f"sasl.password={PASSWORD}",
            f"ssl.ca.location={work}/certificate"]


def of_java(work: pathlib.Path) -> list[str]:
    return ["security.protocol=SASL_SSL", f"sasl.mechanism={MECHANISM}", f"sasl.jaas.config={_login(USER)}", *_trusting(work)]


def _of_nodes(work: pathlib.Path) -> list[str]:
    return [f"ssl.keystore.location={work}/store", "ssl.keystore.type=PEM", f"sasl.enabled.mechanisms={MECHANISM}",
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer"]


def _trusting(work: pathlib.Path) -> list[str]:
    return [f"ssl.truststore.location={work}/certificate", "ssl.truststore.type=PEM"]


def _login(user: str) -> str:
    return f'{LOGIN_MODULE} username="{user}" password="{PASSWORD}";'
