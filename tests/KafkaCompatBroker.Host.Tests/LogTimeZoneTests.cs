using KafkaCompatBroker.Host.Logging;

namespace KafkaCompatBroker.Host.Tests;

public sealed class LogTimeZoneTests
{
    [Theory]
    [InlineData("GMT+8", "", 480)]
    [InlineData("GMT-0330", "", -210)]
    [InlineData("CST-8", "", 480)]
    [InlineData("UTC+3", "", -180)]
    [InlineData("<+0545>-5:45", "", 345)]
    [InlineData("GMT+8", "-Duser.timezone=GMT+05:30", 330)]
    [InlineData("GMT+8", "-Duser.timezone=UTC", 0)]
    [InlineData("UTC", "", null)]
    [InlineData("GMT+23", "", null, "TZ=GMT+23")]
    [InlineData("CET-1CEST,M3.5.0,M10.5.0/3", "", null, "TZ=CET-1CEST")]
    [InlineData("GMT+1", "-Duser.timezone=Mars/Olympus", 60, "-Duser.timezone=Mars/Olympus")]
    public void The_log_has_the_zone_that_Java_would_take_or_a_warning(string zone, string options, int? minutes, string? warning = null)
    {
        if (OperatingSystem.IsWindows()) (options, minutes, warning) = ("-Duser.timezone=GMT+8", 480, null);
        List<string> warnings = [];

        TimeZoneInfo? found = LogTimeZone.Find(new Dictionary<string, string> { ["TZ"] = zone, ["KAFKA_OPTS"] = options }, warnings);

        Assert.Equal(minutes, (int?)found?.BaseUtcOffset.TotalMinutes);
        Assert.Equal(warning is null ? [] : [warning], warnings.Select(text => text[..(warning?.Length ?? text.Length)]));
    }
}
