using System.Diagnostics;

namespace KafkaCompatBroker.LoadGenerator;

/// <summary>The time, and the CPU of the brokers and of this process, from its construction on.</summary>
internal sealed class CpuWindow(LoadOptions options)
{
    private readonly double _brokerCpuMs = options.BrokerPids.Sum(ProcessCpu.Ms);
    private readonly double _clientCpuMs = ProcessCpu.Ms(Environment.ProcessId);
    private readonly long _start = Stopwatch.GetTimestamp();

    public (double Seconds, double? BrokerCpuMs, double ClientCpuMs) End() => (
        Stopwatch.GetElapsedTime(_start).TotalSeconds,
        options.BrokerPid is null ? null : options.BrokerPids.Sum(ProcessCpu.Ms) - _brokerCpuMs,
        ProcessCpu.Ms(Environment.ProcessId) - _clientCpuMs);
}
