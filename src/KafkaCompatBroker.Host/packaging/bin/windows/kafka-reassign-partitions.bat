@"%~dp0..\..\kafka-broker.exe" reassign-partitions %*
