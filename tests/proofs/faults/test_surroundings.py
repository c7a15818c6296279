"""What a seed chooses, and how options and the machine change that."""
import itertools
import pathlib
import re
import unittest

from .faults import FAULTS, OF_NAMES, OF_ODD_SEEDS, draw
from .surroundings import DIMENSIONS, IPV4, IPV6, NAMES, SECURED, Surroundings, choose

SEEDS = range(1, 25)


def of_seed(seed: int) -> Surroundings:
    return choose(seed, {}, {})[0]


class SurroundingsTests(unittest.TestCase):
    def test_each_24_seeds_have_every_combination_once(self) -> None:
        for before in 0, 24, 2400:
            self.assertCountEqual(itertools.product(*DIMENSIONS.values()), [tuple(of_seed(before + seed).values()) for seed in SEEDS])

    def test_the_faults_of_odd_seeds_meet_every_combination(self) -> None:
        self.assertEqual({*itertools.product(*DIMENSIONS.values())}, {tuple(of_seed(seed).values()) for seed in range(1, 480, 2)})

    def test_an_option_changes_only_its_dimension(self) -> None:
        for seed, (dimension, choices) in itertools.product(SEEDS, DIMENSIONS.items()):
            for pinned in ({dimension: choice} for choice in choices):
                self.assertEqual((of_seed(seed) | pinned, []), choose(seed, pinned, {}))

    def test_an_impossible_choice_of_the_seed_is_replaced_and_named(self) -> None:
        for seed in SEEDS:
            replaced = of_seed(seed) | {"addresses": IPV4}, ["--addresses ipv6 needs root"]
            expected = replaced if of_seed(seed)["addresses"] == IPV6 else (of_seed(seed), [])
            self.assertEqual(expected, choose(seed, {}, {IPV6: "needs root"}))

    def test_an_impossible_option_is_refused_by_name(self) -> None:
        with self.assertRaisesRegex(OSError, "--addresses ipv6 needs root"):
            choose(1, {"addresses": IPV6}, {IPV6: "needs root"})

    def test_a_round_has_each_fault_that_fits_it_once(self) -> None:
        self.assertCountEqual(FAULTS, draw(1, has_names=True))
        self.assertCountEqual(FAULTS.keys() - OF_NAMES, draw(1, has_names=False))
        self.assertCountEqual(FAULTS.keys() - OF_ODD_SEEDS, draw(2, has_names=True))

    def test_the_round_of_continuous_integration_has_names_and_security(self) -> None:
        seed = re.search(r"short-faults .* --seed (\d+)", (pathlib.Path(__file__).parents[1] / "all").read_text())[1]
        self.assertEqual({"addresses": NAMES, "security": SECURED, "processors": "2", "memory": "ample"}, of_seed(int(seed)))
