"""A stand-in for Amazon MSK and STS on loopback. AWS's botocore judges each signature.

    msk_stand_in.py DIRECTORY PORT STS_PORT BROKER_PORT

It serves TLS with DIRECTORY/store.pem, handles SASL itself, and passes every other request to the broker.
"""
import base64
import datetime
import http.server
import json
import socket
import socketserver
import ssl
import struct
import sys
import threading
import urllib.parse

from botocore.auth import SigV4QueryAuth
from botocore.awsrequest import AWSRequest
from botocore.credentials import Credentials

DIRECTORY, PORT, STS_PORT, BROKER_PORT = sys.argv[1], *map(int, sys.argv[2:])
REGION = "eu-west-1"
SASL_HANDSHAKE, API_VERSIONS, SASL_AUTHENTICATE, AUTHENTICATION_FAILED = 17, 18, 36, 58
ALLOWED = {"user-key": Credentials("user-key", "user-secret"), "role-key": Credentials("role-key", "role-secret", "a/session+token=")}
ROLE = {"RoleArn": "arn:aws:iam::123456789012:role/reader", "RoleSessionName": "copy", "ExternalId": "outside"}


def is_signed(host, parameters):
    """The names of the parameters are in lower case."""
    keys = ALLOWED.get(parameters["x-amz-credential"].split("/")[0])
    signed_at = datetime.datetime.strptime(parameters["x-amz-date"], "%Y%m%dT%H%M%S%z")
    if not keys or abs(datetime.datetime.now(datetime.UTC) - signed_at).total_seconds() > 900:
        return False
    request = AWSRequest("GET", f"https://{host}/", params={"Action": "kafka-cluster:Connect"})
    request.context["timestamp"] = parameters["x-amz-date"]
    signer = SigV4QueryAuth(keys, "kafka-cluster", REGION, expires=900)

    # The steps of add_auth, which would sign with the present time.
    signer._modify_request_before_signing(request)
    signature = signer.signature(signer.string_to_sign(request, signer.canonical_request(request)), request)
    return parameters == parameters_of(request.url) | {"x-amz-signature": signature, "user-agent": parameters["user-agent"]}


def parameters_of(url):
    return {name.lower(): value for name, value in urllib.parse.parse_qsl(urllib.parse.urlsplit(url).query)}


def is_allowed(mechanism, message):
    if mechanism == b"AWS_MSK_IAM":
        fields = json.loads(message)
        return fields.pop("version") == "2020_10_22" and fields.pop("host") == "localhost" and is_signed("localhost", fields)
    token = message.removeprefix(b"n,,\1auth=Bearer ").removesuffix(b"\1\1")
    url, host = base64.urlsafe_b64decode(token + b"==").decode(), f"kafka.{REGION}.amazonaws.com"
    return b"=" not in token and url.startswith(f"https://{host}/?") and is_signed(host, parameters_of(url))


def read_frame(stream):
    size = stream.read(4)
    return size + stream.read(int.from_bytes(size))


def compact(data):
    return bytes([len(data) + 1]) + data


class Msk(socketserver.BaseRequestHandler):
    def handle(self):
        with (TLS.wrap_socket(self.request, server_side=True) as client, client.makefile("rb") as requests,
              socket.create_connection(("127.0.0.1", BROKER_PORT)) as broker, broker.makefile("rb") as responses):
            def respond(body):
                client.sendall(struct.pack(">ii", 4 + len(body), correlation_id) + body)

            mechanism, is_logged_in = None, False
            while frame := read_frame(requests):
                api, _, correlation_id, client_id_size = struct.unpack_from(">hhih", frame, 4)
                body = frame[14 + client_id_size:]
                if api == SASL_HANDSHAKE:
                    mechanism = body[2:]
                    respond(struct.pack(">hi", 0, 1) + body)
                elif api == SASL_AUTHENTICATE:
                    # Version 2. The message follows the header's tags and a length of two bytes.
                    is_logged_in = is_allowed(mechanism, body[3:-1])
                    receipt = b'{"version":"2020_10_22","request-id":"1"}' if mechanism == b"AWS_MSK_IAM" else b""
                    outcome = bytes(3) + compact(receipt) if is_logged_in else (
                        struct.pack(">h", AUTHENTICATION_FAILED) + compact(b"[1]: Access denied") + compact(b""))
                    respond(bytes(1) + outcome + bytes(9))
                elif is_logged_in or api == API_VERSIONS:
                    broker.sendall(frame)
                    client.sendall(read_frame(responses))
                else:
                    return


class Sts(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        form = dict(urllib.parse.parse_qsl(self.rfile.read(int(self.headers["Content-Length"])).decode()))
        signer = self.headers["Authorization"]
        may_assume = ROLE.items() <= form.items() and "Credential=source-key/" in signer and "/us-east-2/sts/" in signer
        keys = ALLOWED["role-key"]
        body = "<ErrorResponse><Error><Code>AccessDenied</Code></Error></ErrorResponse>" if not may_assume else f"""
            <AssumeRoleResponse><AssumeRoleResult><Credentials><AccessKeyId>{keys.access_key}</AccessKeyId>
            <SecretAccessKey>{keys.secret_key}</SecretAccessKey><SessionToken>{keys.token}</SessionToken>
            <Expiration>2099-01-01T00:00:00Z</Expiration></Credentials></AssumeRoleResult></AssumeRoleResponse>"""
        self.send_response(200 if may_assume else 403)
        self.send_header("Content-Length", len(body))
        self.end_headers()
        self.wfile.write(body.encode())

    def log_message(self, *_):
        pass


TLS = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
TLS.load_cert_chain(f"{DIRECTORY}/store.pem")
for port, handler in (PORT, Msk), (STS_PORT, Sts):
    server = http.server.ThreadingHTTPServer(("127.0.0.1", port), handler)
    threading.Thread(target=server.serve_forever, daemon=True).start()
print("listening", flush=True)
sys.stdin.read()
