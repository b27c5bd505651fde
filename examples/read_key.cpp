// Prints the value of a key in Consul.
#include <iostream>
#include <kvstore/consul.hpp>
#include <orchestrator/blocking.hpp>

int main(int argc, char** argv) try {
  if (argc != 3) throw std::runtime_error("usage: read_key CONSUL_ADDRESS KEY");
  boost::asio::io_context loop;
  kvstore::ConsulOptions options;
  options.address = argv[1];
  const auto store = kvstore::make_consul_store(options).value();
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(5);
  std::cout << orchestrator::blocking(loop, store->get(argv[2], deadline)).value().value << '\n';
} catch (const std::exception& error) {
  std::cerr << error.what() << '\n';
  return 1;
}
