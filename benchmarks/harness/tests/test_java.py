import pathlib
import tempfile
import unittest

from .. import java


class ChoiceTests(unittest.TestCase):
    def test_the_newest_java_with_a_compiler_is_taken(self) -> None:
        root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        for version, program in ("9", "javac"), ("21.0.2", "javac"), ("1.8.0", "javac"), ("25", "java"):
            (root / version / "bin").mkdir(parents=True)
            (root / version / "bin" / program).touch()
            (root / version / "release").write_text(f'JAVA_VERSION="{version}"\n')
        self.assertEqual(root / "21.0.2", java.newest(root.iterdir()))
        self.assertIsNone(java.newest([root, root / "25"]))
