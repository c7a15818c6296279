import pathlib
import re
import unittest

from .. import security
from ..programs import REPOSITORY

SECURITY_PROPERTY = re.compile(r"^ +((?:ssl|sasl|listener|authorizer|super|inter\.broker)\.[\w.-]+)=(.+)$", re.MULTILINE)


class SecurityTests(unittest.TestCase):
    def test_a_secured_cluster_has_the_security_properties_of_cluster_init(self) -> None:
        source = REPOSITORY / "src" / "services" / "Tools" / "Setup" / "ServerProperties.cs"
        written = dict(SECURITY_PROPERTY.findall(source.read_text(encoding="utf-8").partition("string OfFirst(")[2]))
        used = dict(line.split("=", 1) for line in security.everywhere(pathlib.Path("/etc/kafka")))
        used["listener.security.protocol.map"] = used["listener.security.protocol.map"].removesuffix(",PLAINTEXT:PLAINTEXT")
        self.assertCountEqual(written, used)
        for name, template in written.items():
            self.assertRegex(used[name], "^" + ".+".join(map(re.escape, re.split(r"\{.+?\}", template))) + "$")
