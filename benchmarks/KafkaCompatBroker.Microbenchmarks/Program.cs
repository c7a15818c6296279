using BenchmarkDotNet.Running;
using KafkaCompatBroker.Microbenchmarks;

if (args is ["metadata", .. string[] rest]) MetadataScale.Run(rest);
else if (args is ["compression"]) CompressionRates.Run();
else if (args is ["reads", .. string[] options]) ReadPaths.Run(options);
else BenchmarkSwitcher.FromAssembly(typeof(Program).Assembly).Run(args);
