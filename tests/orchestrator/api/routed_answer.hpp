// Asks routes that the server adds to the interface's own table.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "api_fixture.hpp"

// Over the parts of a fixture, which outlives it.
class RoutedAnswer {
 public:
  using Services = std::shared_ptr<const orchestrator::api::ApiServices>;

  RoutedAnswer(ApiFixture& fixture, const std::function<void(orchestrator::http::Router&, const Services&)>& add)
      : services_(std::make_shared<const orchestrator::api::ApiServices>(
            orchestrator::api::ApiServices{.fleet = fixture.fleet,
                                           .masters = fixture.submission,
                                           .control = fixture.control,
                                           .operators = fixture.operators,
                                           .queue = fixture.queue,
                                           .node = {},
                                           .recoveries = fixture.recoveries,
                                           .readiness = fixture.readiness,
                                           .operations = *fixture.operations})),
        application_(router_of(fixture, add), {}, orchestrator::api::make_hooks(services_)) {}

  Answer get(std::string_view target, orchestrator::http::Method method = orchestrator::http::Method::get) {
    auto parsed = orchestrator::http::parse_target(target);
    orchestrator::http::Request request;
    request.method = method;
    request.path = std::move(parsed->path);
    request.query = std::move(parsed->query);
    boost::asio::io_context loop;
    auto answered = boost::asio::co_spawn(loop, application_.handle(std::move(request)), boost::asio::use_future);
    loop.run();
    const auto response = answered.get();
    return {response.status, response.body, response.content_type};
  }

 private:
  orchestrator::http::Router router_of(ApiFixture& fixture,
                                       const std::function<void(orchestrator::http::Router&, const Services&)>& add) {
    auto router = fixture.router();
    add(router, services_);
    return router;
  }

  Services services_;
  orchestrator::http::Application application_;
};
