// Serves the web interface.
#include "web/web_pages.hpp"

#include <array>
#include <string_view>
#include <utility>

#include "http/compression.hpp"
#include "web/embedded_assets.hpp"

namespace orchestrator::web {
namespace {

using http::RequestContext;
using http::Response;

// First words of paths below /web/, those of the Go program and then our own.
constexpr auto pages = std::to_array<std::string_view>({
    "clusters",
    "clusters-analysis",
    "cluster",
    "cluster-pools",
    "search",
    "discover",
    "status",
    "audit",
    "audit-failure-detection",
    "audit-recovery",
    "audit-recovery-steps",
    "agents",
    "agent",
    "seeds",
    "seed-details",
    "home",
    "about",
    "faq",
    "keep-calm",
    "group",
    "cluster-history",
    "login",
    "stores",
    "wall",
});
// More than any page has.
constexpr int most_values = 5;

// Nothing but what this server sends runs, is shown or is asked, and no other site shows it in a frame.
constexpr std::string_view content_security_policy =
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; base-uri 'self'; "
    "form-action 'self'; frame-ancestors 'none'";

std::string_view content_type_of(std::string_view name) {
  if (name.ends_with(".js")) return "text/javascript; charset=utf-8";
  if (name.ends_with(".css")) return "text/css; charset=utf-8";
  if (name.ends_with(".svg")) return "image/svg+xml";
  return "text/html; charset=utf-8";
}

std::string escaped(std::string_view text) {
  std::string out;
  for (const char letter : text) {
    switch (letter) {
      case '&':
        out += "&amp;";
        break;
      case '"':
        out += "&quot;";
        break;
      case '<':
        out += "&lt;";
        break;
      default:
        out += letter;
    }
  }
  return out;
}

// All addresses in the page are relative to its base, which alone depends on the prefix.
std::string page_below(const std::string& url_prefix) {
  constexpr std::string_view base = "<base href=\"/";
  for (const auto& asset : embedded_assets()) {
    if (asset.name == "index.html") {
      std::string page(asset.plain);
      const auto at = page.find(base);
      return at == std::string::npos ? page : page.insert(at + base.size() - 1, escaped(url_prefix));
    }
  }
  return "This program was built without the web interface.\n";
}

auto page_handler(const std::string& page, unsigned status) {
  return http::SyncHandler([page, status](const RequestContext&) {
    Response response;
    response.status = status;
    response.body = page;
    response.content_type = content_type_of("index.html");
    response.headers.add("Content-Security-Policy", std::string(content_security_policy));
    response.headers.add("X-Content-Type-Options", "nosniff");
    response.headers.add("Referrer-Policy", "same-origin");
    response.headers.add("Cache-Control", "no-cache");
    return response;
  });
}

// A name contains the hash of what is in the file, so browsers may keep it for good.
Response asset_response(const RequestContext& context) {
  const auto name = "assets/" + context.parameters["file"];
  for (const auto& asset : embedded_assets()) {
    if (asset.name != name) {
      continue;
    }
    Response response;
    response.content_type = content_type_of(name);
    response.headers.add("Cache-Control", "public, max-age=31536000, immutable");
    response.headers.add("X-Content-Type-Options", "nosniff");
    response.headers.add("Vary", "Accept-Encoding");
    const bool packed = http::accepts_gzip(context.request.headers);
    response.body = packed ? asset.gzip : asset.plain;
    if (packed) {
      response.headers.add("Content-Encoding", "gzip");
    }
    return response;
  }
  return http::text_response(404, "404 page not found");
}

}  // namespace

void add_web_pages(http::Router& router, const std::string& url_prefix) {
  const auto add = [&](const std::string& path, http::SyncHandler handler) {
    http::Route route{url_prefix + path, http::Access::anyone, http::Effect::reads, std::move(handler),
                      http::Answers::here};
    route.is_public = true;  // the pages hold no data
    router.add(std::move(route));
  };
  const auto to_clusters = [address = url_prefix + "/web/clusters"](const RequestContext&) {
    auto response = http::text_response(302, "The web interface is at " + address);
    response.headers.add("Location", address);
    return response;
  };
  add("/", to_clusters);
  add("/web", to_clusters);
  add("/web/assets/:file", asset_response);
  const auto page = page_below(url_prefix);
  const auto add_with_values = [&](std::string path, const http::SyncHandler& handler) {
    for (int values = 0; values <= most_values; ++values) {
      add(path, handler);
      path += "/:" + std::to_string(values);
    }
  };
  for (const auto name : pages) {
    add_with_values("/web/" + std::string(name), page_handler(page, 200));
  }
  add_with_values("/web/:page", page_handler(page, 404));
}

}  // namespace orchestrator::web
