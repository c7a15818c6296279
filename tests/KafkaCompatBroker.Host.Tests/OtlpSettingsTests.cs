using KafkaCompatBroker.Host.Export;

namespace KafkaCompatBroker.Host.Tests;

public sealed class OtlpSettingsTests
{
    [Theory]
    [InlineData("OTEL_SERVICE_NAME=shop", null, null)]
    [InlineData("OTEL_EXPORTER_OTLP_ENDPOINT=http://c:4318/otlp/", "http://c:4318/otlp/v1/logs", false)]
    [InlineData("OTEL_EXPORTER_OTLP_ENDPOINT=http://c:4317", "http://c:4317/", true)]
    [InlineData("OTEL_EXPORTER_OTLP_ENDPOINT=https://c OTEL_EXPORTER_OTLP_PROTOCOL=grpc", "https://c/", true)]
    [InlineData("OTEL_EXPORTER_OTLP_ENDPOINT=http://c OTEL_EXPORTER_OTLP_LOGS_ENDPOINT=http://d/in", "http://d/in", false)]
    [InlineData("OTEL_EXPORTER_OTLP_ENDPOINT=http://c OTEL_LOGS_EXPORTER=none", null, null)]
    [InlineData("OTEL_EXPORTER_OTLP_ENDPOINT=http://c OTEL_SDK_DISABLED=true", null, null)]
    [InlineData("OTEL_EXPORTER_OTLP_ENDPOINT=c:4317", null, null, "c:4317")]
    [InlineData("OTEL_EXPORTER_OTLP_ENDPOINT=http://c OTEL_EXPORTER_OTLP_PROTOCOL=http/json", null, null, "http/json")]
    public void Variables_say_where_the_log_goes(string variables, string? endpoint, bool? isGrpc, string problem = "^$")
    {
        var environment = variables.Split(' ').ToDictionary(static name => name.Split('=')[0], static name => name.Split('=')[1]);
        var settings = new OtlpSettings(new Dictionary<string, string>(), environment);
        Assert.Equal((endpoint, isGrpc), (settings.Logs?.Endpoint.ToString(), settings.Logs?.IsGrpc));
        Assert.Matches(problem, settings.Problem ?? "");
    }
}
