// Asks a running group for the plan of a takeover, and then for the takeover.
#include <iostream>
#include <orchestrator/client.hpp>

int main(int argc, char** argv) try {
  if (argc != 5) {
    std::cerr << "usage: take_over URLS CA_FILE MASTER SUCCESSOR\n";
    return 2;
  }
  auto access = orchestrator::ClientOptions::from_environment();  // the token, or the user and password
  access.urls = argv[1];
  access.ca_file = argv[2];
  const auto group = orchestrator::Client::create(access).value();
  const auto master = topology::parse_instance_key(argv[3]).value();
  const auto successor = topology::parse_instance_key(argv[4]).value();
  const topology::operations::Request takeover("graceful-master-takeover-auto", master, successor);

  const auto plan = orchestrator::blocking(group->dry_run(takeover)).value();
  for (const auto& [server, text] : plan.statements) std::cout << server.to_string() << ": " << text << '\n';

  const auto show = [](const topology::recovery::StepReport& step) { std::cout << step.message << std::endl; };
  const auto report = orchestrator::blocking(group->run(takeover, show)).value();
  std::cout << report.message << '\n';
  return report.end == topology::operations::End::done && report.errors.empty() ? 0 : 3;
} catch (const std::exception& error) {
  std::cerr << error.what() << '\n';  // "refused: …", "outcome-unknown: …"
  return 1;
}
