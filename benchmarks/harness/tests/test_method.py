import unittest

from ..method import (
    PUBLISHED,
    Method,
    Spread,
    cpu_per_unit,
    fell_after_warm_up,
    highest_rate,
    median_interval,
    order,
    pooled_percentile_us,
    ratio,
)


class CapacityTests(unittest.TestCase):
    def test_the_search_ends_just_below_the_limit_from_either_side(self) -> None:
        for limit in 130, 999, 1000, 1001, 1999, 77_777:
            found = highest_rate(1000, lambda rate: rate <= limit)
            self.assertTrue(limit / 1.091 <= found <= limit, (limit, found))

    def test_it_gives_up_far_below_its_first_rate(self) -> None:
        self.assertEqual(0, highest_rate(1000, lambda rate: rate < 30))

    def test_one_pair_is_enough_only_with_slices_of_five_minutes(self) -> None:
        self.assertEqual([], Method(seconds=300, pairs=1).deviations())
        self.assertEqual(["1 pair(s)"], Method(seconds=299, pairs=1).deviations())


class WarmUpTests(unittest.TestCase):
    def test_a_level_cost_does_not_end_it_before_30_seconds(self) -> None:
        self.assertFalse(PUBLISHED.is_warm(20, [5, 5]))
        self.assertTrue(PUBLISHED.is_warm(30, [5, 5, 5]))

    def test_it_goes_on_while_the_cost_falls(self) -> None:
        self.assertFalse(PUBLISHED.is_warm(30, [20, 10, 9]))
        self.assertTrue(PUBLISHED.is_warm(40, [20, 10, 9, 8.8]))

    def test_one_long_slice_shows_no_trend(self) -> None:
        self.assertFalse(PUBLISHED.is_warm(30, [5]))

    def test_it_ends_at_last_although_the_cost_falls(self) -> None:
        self.assertTrue(PUBLISHED.is_warm(300, [2, 1]))

    def test_a_fall_during_the_pairs_is_noticed_and_noise_is_not(self) -> None:
        self.assertTrue(fell_after_warm_up([20, 10], [9, 8, 7]))
        self.assertTrue(fell_after_warm_up([20, 10], [9, 4, 5]))
        self.assertTrue(fell_after_warm_up([104, 100], [102, 80, 60]))
        self.assertFalse(fell_after_warm_up([7, 10], [7, 8, 7]))
        self.assertFalse(fell_after_warm_up([20, 10], [9.9, 9.8, 9.7]))

    def test_a_short_one_ends_by_time_alone(self) -> None:
        self.assertTrue(Method(warmup=2).is_warm(2, [9, 1]))

    def test_anything_less_than_the_published_method_is_a_deviation(self) -> None:
        self.assertEqual([], Method(warmup=60, seconds=10, pairs=4).deviations())
        self.assertEqual(["warm-up of 29 s", "slices of 9 s", "2 pair(s)"], Method(29, 9, 2).deviations())

    def test_the_unit_is_a_record_or_else_a_request(self) -> None:
        self.assertEqual(2, cpu_per_unit({"brokerCpuMs": 1, "records": 500, "requests": 5}))
        self.assertEqual(200, cpu_per_unit({"brokerCpuMs": 1, "records": 0, "requests": 5}))


class RatioTests(unittest.TestCase):
    def test_it_is_the_ratio_of_the_medians_and_its_spread_is_that_of_the_pairs(self) -> None:
        self.assertEqual(Spread(median=0.1, low=0.1, high=0.5), ratio([1, 2, 10], [2, 20, 40]))

    def test_a_slice_without_a_positive_partner_is_left_out(self) -> None:
        self.assertEqual(Spread(0.5, 0.5, 0.5), ratio([1, 1, 1, 7], [2, -3, 2]))
        self.assertIsNone(ratio([1, 1, 1], [0, 0, 2]))
        self.assertIsNone(ratio([1], []))

    def test_the_sides_take_turns_at_going_first(self) -> None:
        self.assertEqual(["kafka", "ours", "kafka"], [order(pair, ["kafka", "ours"])[0] for pair in range(3)])


class LatencyTests(unittest.TestCase):
    def test_the_interval_of_a_median_has_the_ranks_of_the_sign_test(self) -> None:
        self.assertIsNone(median_interval([1, 2, 3, 4, 5]))
        self.assertEqual(Spread(3.5, 1, 6), median_interval([6, 5, 4, 3, 2, 1]))
        self.assertEqual(Spread(15.5, 10, 21), median_interval(range(1, 31)))

    def test_a_pooled_percentile_shows_a_stall_of_one_slice(self) -> None:
        quiet, stalled = {"bucketNs90000": 100.0, "p99Us": 90.0}, {"bucketNs90000": 96.0, "bucketNs1000000": 4.0}
        self.assertEqual(1000, pooled_percentile_us([quiet, stalled, quiet], 99))
        self.assertEqual(90, pooled_percentile_us([quiet, stalled, quiet], 98))
