import pathlib
import tempfile
import unittest
from xml.etree import ElementTree

from .. import results
from ..method import PUBLISHED
from ..model import BenchmarkError, Metric, Sample
from ..report import charts, manual, page, text
from ..results import Conditions, RowResult

CPU = Metric("brokerCpuMsPerGb", "CPU, ms/GB")
MARKUP = '<script>alert("&")</script>'


def sample(cpu: float) -> Sample:
    return {"brokerCpuMsPerGb": cpu, "brokerCpuMs": cpu * 2, "seconds": 10, "p50Us": 100, "p99Us": cpu}


def row(words: str = "produce", deviations: tuple[str, ...] = ()) -> RowResult:
    return RowResult(
        words, words, words, [Metric(CPU.field, words)], Conditions(PUBLISHED, words, words, list(deviations)), warmups={"kafka": [9, 3]},
        samples={"kafka": [sample(1000), sample(800), sample(1000)], "ours": [sample(300), sample(400), sample(400)]},
        limits=[30, 40, 40], notes=[words], is_complete=True)


class TableTests(unittest.TestCase):
    def test_figures_ratio_spread_and_limit_have_columns_of_their_own(self) -> None:
        self.assertEqual(["1,000", "400", "0.40", "0.30 to 0.50", "200", "2.00"], text.cells(row())[0][3:])

    def test_only_cpu_has_a_limit(self) -> None:
        self.assertIsNone(row().ratio_to_limit(Metric("p99Us", "p99, us")))

    def test_a_bar_in_a_cell_does_not_begin_a_column(self) -> None:
        self.assertIn("| a\\|b; a\\|b |", text.markdown([row("a|b")]))


class PageTests(unittest.TestCase):
    def test_text_stays_text(self) -> None:
        rendered = page.render([row(MARKUP, deviations=(MARKUP,))])
        self.assertNotIn("<script", rendered)
        self.assertIn("&lt;script&gt;", rendered)

    def test_the_charts_are_well_formed_whatever_the_text(self) -> None:
        marked_up = row(MARKUP)
        for chart in charts.ratios([marked_up]), charts.figures(marked_up, CPU), charts.latency(marked_up):
            self.assertIn(MARKUP, "".join(ElementTree.fromstring(chart).itertext()))

    def test_every_report_marks_a_deviation_from_the_method(self) -> None:
        for report in text.markdown, page.render, charts.ratios:
            self.assertIn(text.NOT_PUBLISHED, report([row(deviations=("slices of 1 s",))]))
            self.assertNotIn(text.NOT_PUBLISHED, report([row()]))

    def test_a_row_without_samples_is_shown_as_incomplete_beside_the_others(self) -> None:
        failed = RowResult("failed", "title", "client", [CPU], row().conditions, notes=["Failed: no broker"])
        rendered = page.render([row(), failed])
        for expected in "Incomplete: failed.", "Failed: no broker", "0.30 to 0.50":
            self.assertIn(expected, rendered)


class ManualTests(unittest.TestCase):
    PAGE = f"before\n{manual.OTHERS.begin}\nold\n{manual.OTHERS.end}\nafter"

    def test_only_rows_of_the_published_method_replace_the_old_results(self) -> None:
        updated = manual.with_results(self.PAGE, [row("kept"), row("hurried", deviations=("slices of 1 s",))])
        self.assertRegex(updated, r"(?s)^before\n.*`kept`.*\nafter$")
        self.assertNotRegex(updated, "old|hurried")

    def test_rows_of_the_group_real_replace_only_their_own_table(self) -> None:
        updated = manual.with_results(f"{manual.REAL.begin}\nstale\n{manual.REAL.end}\n{self.PAGE}", [row("production")])
        self.assertRegex(updated, r"(?s)`production`.*before.*old")
        self.assertNotIn("stale", updated)

    def test_the_old_results_stay_when_no_row_qualifies(self) -> None:
        self.assertRaises(BenchmarkError, manual.with_results, self.PAGE, [row(deviations=("one side only",))])


class StorageTests(unittest.TestCase):
    def test_results_are_read_back_as_they_were(self) -> None:
        with tempfile.TemporaryDirectory() as directory:
            results.save(pathlib.Path(directory), [row()])
            self.assertEqual([row()], results.load(pathlib.Path(directory)))

    def test_another_file_is_refused(self) -> None:
        with tempfile.TemporaryDirectory() as directory:
            pathlib.Path(directory, results.FILE).write_text('{"rows": [{}]}')
            self.assertRaises(BenchmarkError, results.load, pathlib.Path(directory))
