import pathlib
import tempfile
import unittest
from xml.etree import ElementTree

from .. import results
from ..method import PUBLISHED
from ..model import BenchmarkError, Metric, Sample
from ..report import charts, front_page, manual, page, text
from ..results import Conditions, RowResult
from ..rows import ROWS, select

CPU = Metric("brokerCpuMsPerGb", "CPU, ms/GB")
MARKUP = '<script>alert("&")</script>'


def sample(cpu: float) -> Sample:
    return {"brokerCpuMsPerGb": cpu, "brokerCpuMs": cpu * 2, "seconds": 10, "p50Us": 100, "p99Us": cpu}


def row(words: str = "produce", deviations: tuple[str, ...] = ()) -> RowResult:
    return RowResult(
        words, words, words, [Metric(CPU.field, words)], Conditions(PUBLISHED, words, words, list(deviations)), warmups={"kafka": [9, 3]},
        samples={"kafka": [sample(1000), sample(800), sample(1000)], "ours": [sample(300), sample(400), sample(400)]},
        limits=[30, 40, 40], notes=[words], is_complete=True)


def headline() -> list[RowResult]:
    rows = [row(each.name) for each in select(["headline"])]
    for result in rows:
        figures = {metric.field: 12_345.0 for metric in ROWS[result.name].metrics} | {"wantedRecordsPerSecond": 5000}
        of_kafka = [{field: factor * value for field, value in figures.items()} for factor in (1, 2, 4)]
        result.samples = {"ours": [figures] * 3, "kafka": of_kafka}
    return rows


class TableTests(unittest.TestCase):
    def test_figures_ratio_spread_and_limit_have_columns_of_their_own(self) -> None:
        self.assertEqual(["1,000", "400", "0.40", "0.30 to 0.50", "200", "2.00"], text.cells(row())[0][3:])

    def test_a_single_pair_has_no_spread(self) -> None:
        single = row()
        single.samples = {"kafka": [sample(1000)], "ours": [sample(300)]}
        self.assertEqual(["0.30", ""], text.cells(single)[0][5:7])

    def test_a_rare_event_is_not_hidden_by_the_median(self) -> None:
        counted = row()
        counted.metrics = [Metric("elections", "elections", counts_events=True)]
        counted.samples = {"kafka": [{"elections": 1}] * 3, "ours": [{"elections": count} for count in (0, 0, 2)]}
        self.assertEqual(["3", "2", ""], text.cells(counted)[0][3:6])

    def test_a_figure_of_the_client_has_no_ratio(self) -> None:
        self.assertIsNone(row().ratio(Metric("p99Us", "a pause, us", is_context=True)))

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
    def setUp(self) -> None:
        self.readme = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()), "README.md")
        self.results = self.readme.with_name("results.md")
        for path in self.readme, self.results:
            path.write_text(f"before\n{manual.BEGIN}\nold\n{manual.END}\nafter")

    def test_only_rows_of_the_published_method_replace_the_old_results(self) -> None:
        manual.update(self.results, [row("kept"), row("hurried", deviations=("slices of 1 s",))])
        self.assertRegex(self.results.read_text(), r"(?s)^before\n.*`kept`.*\nafter$")
        self.assertNotRegex(self.results.read_text(), "old|hurried")

    def test_the_default_run_has_exactly_the_rows_of_the_front_page(self) -> None:
        self.assertEqual({line.row for line in front_page.LINES}, {each.name for each in select(["headline"])})

    def test_the_front_page_is_written_from_the_metrics_of_the_published_rows(self) -> None:
        manual.update_front_page(self.readme, headline())
        self.assertIn("at 5,000 records/s to 100 partitions | 12,345 µs | 24,690 µs | 0.50 |", self.readme.read_text(encoding="utf-8"))
        self.assertIn("the controller | 12.3 s | 24.7 s | 0.50 | 0.25 to 1.00 |\n", self.readme.read_text(encoding="utf-8"))

    def test_the_figures_in_sentences_are_written_too_or_nothing_is(self) -> None:
        sentence = "in <!-- figure: start ours -->{}<!-- end -->, at <!-- figure: disk ratio -->{}<!-- end --> times the CPU\n"
        before = sentence.format("1 s", "9") + self.readme.read_text()
        self.readme.write_text(before)
        self.assertRaisesRegex(BenchmarkError, "aged-small-disk", manual.update_front_page, self.readme, headline())
        self.assertEqual(before, self.readme.read_text())
        manual.update_front_page(self.readme, [*headline(), row("aged-small-disk")])
        self.assertIn(sentence.format("12.3 s", "0.40"), self.readme.read_text(encoding="utf-8"))

    def test_a_row_with_a_cold_kafka_or_too_few_pairs_is_no_headline(self) -> None:
        cold, short, *others = headline()
        cold.is_warm = False
        short.samples["kafka"].pop()
        self.assertCountEqual([f"{cold.name} needs a longer --warmup", f"{short.name} has fewer than 3 pairs"],
                              front_page.obstacles([cold, short, *others]))

    def test_the_front_page_stays_when_one_of_its_rows_is_missing(self) -> None:
        self.assertRaisesRegex(BenchmarkError, "perf-produce", manual.update_front_page, self.readme, [row("start")])
        self.assertIn("old", self.readme.read_text())

    def test_the_old_results_stay_when_no_row_qualifies_or_the_builds_differ(self) -> None:
        for rows in [row(deviations=("one side only",))], [row("Ours: Broker 0.3.0+a. "), row("Ours: Broker 0.3.0+b. ")]:
            self.assertRaises(BenchmarkError, manual.update, self.results, rows)
            self.assertIn("old", self.results.read_text())


class StorageTests(unittest.TestCase):
    def test_results_are_read_back_as_they_were(self) -> None:
        with tempfile.TemporaryDirectory() as directory:
            results.save(pathlib.Path(directory), [row()])
            self.assertEqual([row()], results.load(pathlib.Path(directory)))

    def test_another_file_is_refused(self) -> None:
        with tempfile.TemporaryDirectory() as directory:
            pathlib.Path(directory, results.FILE).write_text('{"rows": [{}]}')
            self.assertRaises(BenchmarkError, results.load, pathlib.Path(directory))
